import js from "@eslint/js";

export default [
  { ignores: ["target", ".vitepress/.temp"] },
  js.configs.recommended,
  {
    rules: {
      "no-undef": "off", // tsc knows the globals
      curly: "error",
      eqeqeq: "error",
      "max-len": ["error", 120], // Prettier wraps neither strings nor comments
      "no-nested-ternary": "error",
      "prefer-const": "error",
    },
  },
];
