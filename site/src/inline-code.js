/** A shorter name fits into a table's column as it is. */
const LONG_NAME = 24;

/**
 * Makes the renderer treat inline code as plain text. A long property or path may wrap after a dot or slash, so that it
 * does not push a table's last column off the page.
 *
 * @param {import("vitepress").MarkdownRenderer} md
 */
export function inlineCodePlugin(md) {
  md.renderer.rules.code_inline = (tokens, index) => {
    const { content } = tokens[index];
    const parts = content.length < LONG_NAME ? [content] : content.split(/(?<=\w[./])(?=[a-z])/i);
    // Without v-pre, Vue would evaluate a Prometheus template such as `{{ $labels.channel }}`.
    return `<code v-pre>${parts.map((part) => md.utils.escapeHtml(part)).join("<wbr>")}</code>`;
  };
}
