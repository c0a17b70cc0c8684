import js from "@eslint/js";
import { importX } from "eslint-plugin-import-x";
import { readdirSync } from "node:fs";

const CONSOLE = "flowable-pubsub-starter/src/main/resources/io/github/flowablepubsub/starter/console";

/** The table of docs/contributing/console.md. A folder imports only from the rows below it. */
const ROWS = [
  ["overview", "order", "message", "lists"],
  ["actions"],
  ["diagram"],
  ["components"],
  ["api"],
  ["diagnosis"],
  ["text"],
];
const EMBEDS = { message: ["order"] };

const zones = readdirSync(CONSOLE, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => {
    const row = ROWS.findIndex((folders) => folders.includes(name));
    if (row < 0) {
      throw new Error(`Add the folder ${name} to ROWS, and to the table in docs/contributing/console.md`);
    }
    const except = [name, ...(EMBEDS[name] ?? []), ...ROWS.slice(row + 1).flat()];
    return { target: `${CONSOLE}/${name}`, from: CONSOLE, except, message: `Import only from ${except.join(", ")}.` };
  });

export default [
  js.configs.recommended,
  {
    plugins: { "import-x": importX },
    rules: {
      "no-undef": "off", // tsc knows the browser's globals
      curly: "error",
      eqeqeq: "error",
      "max-len": ["error", 120], // Prettier wraps neither strings nor comments
      "no-nested-ternary": "error",
      "prefer-const": "error",
      "no-restricted-properties": [
        "error",
        { property: "innerHTML" },
        { property: "outerHTML" },
        { property: "insertAdjacentHTML" },
      ],
      "import-x/no-cycle": ["error", { ignoreExternal: true }],
      "import-x/no-restricted-paths": ["error", { zones }],
    },
  },
  {
    // Pure functions use neither the browser's globals nor the clock.
    files: [`${CONSOLE}/{diagnosis,text}/*.js`],
    languageOptions: { globals: { URLSearchParams: "readonly" } },
    rules: {
      "no-undef": "error",
      "no-restricted-globals": ["error", "globalThis"],
      "no-restricted-syntax": [
        "error",
        {
          selector: "[object.name=Date][property.name=now], [callee.name=Date][arguments.length=0]",
          message: "Pass the time as an argument.",
        },
      ],
    },
  },
];
