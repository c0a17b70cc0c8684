import DefaultTheme from "vitepress/theme";
import "./style.css"; // after the theme, whose rules it overrides

export default DefaultTheme;
