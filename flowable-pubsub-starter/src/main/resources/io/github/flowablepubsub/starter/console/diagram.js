/** Draws a process model's layout as SVG, with its tokens. */
import { count, el, svg } from "./page.js";

const MARGIN = 50;
const LINE_HEIGHT = 15;
const MAX_LINES = 3;

/**
 * @param {Diagram} diagram
 * @param {string} instance
 */
export function showDiagram({ name, shapes, flows }, instance) {
  const points = [...flows.flat(), ...shapes, ...shapes.map(({ x, y, width, height }) => ({ x: x + width, y: y + height }))];
  const left = Math.min(...points.map(({ x }) => x)) - MARGIN;
  const top = Math.min(...points.map(({ y }) => y)) - LINE_HEIGHT;
  const width = Math.max(...points.map(({ x }) => x)) + MARGIN - left;
  const height = Math.max(...points.map(({ y }) => y)) + MARGIN - top;
  const description = [`Diagram of ${name}`, ...shapes.filter(({ tokens }) => tokens > 0).map(describe)].join(". ");
  const picture = svg("svg", { viewBox: `${left} ${top} ${width} ${height}`, width, role: "img", "aria-label": description }, flows.map(showFlow), shapes.map(showShape));
  return el("figure", { tabindex: 0 }, el("figcaption", {}, el("b", {}, name), " ", instance), picture);
}

/** @param {Shape} shape */
function describe({ id, name = id, tokens }) {
  return `${name}: ${count(tokens, "token")}`;
}

/** @param {Point[]} points */
function showFlow(points) {
  if (points.length < 2) {
    return null;
  }
  const [from, to] = points.slice(-2);
  const degrees = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
  return [
    svg("polyline", { points: points.map(({ x, y }) => `${x},${y}`).join(" ") }),
    svg("path", { class: "arrow", d: "M0 0L-9 -4V4Z", transform: `translate(${to.x} ${to.y}) rotate(${degrees})` }),
  ];
}

/** @param {Shape} shape */
function showShape(shape) {
  const { kind, x, y, width, tokens } = shape;
  return svg(
    "g",
    { class: tokens > 0 ? `${kind} active` : kind, transform: `translate(${x} ${y})` },
    svg("title", {}, describe(shape)),
    outline(shape),
    label(shape),
    tokens > 0 && svg("g", { class: "token" }, svg("circle", { cx: width, r: 10 }), svg("text", { x: width, y: 4 }, String(tokens))),
  );
}

/** @param {Shape} shape */
function outline({ kind, width, height }) {
  const [cx, cy] = [width / 2, height / 2];
  switch (kind) {
    case "TASK":
    case "CONTAINER":
      return svg("rect", { width, height, rx: 8 });
    case "GATEWAY":
      return svg("polygon", { points: `${cx},0 ${width},${cy} ${cx},${height} 0,${cy}` });
    default:
      return [svg("circle", { cx, cy, r: cx }), kind === "EVENT" && svg("circle", { cx, cy, r: cx * 0.8 })];
  }
}

/** @param {Shape} shape */
function label({ kind, name = "", width, height }) {
  if (kind === "CONTAINER") {
    return svg("text", { x: width / 2, y: LINE_HEIGHT }, name);
  }
  // SVG does not wrap text.
  const lines = (name.match(/\S.{0,14}(?=\s|$)|\S{15}/gu) ?? []).slice(0, MAX_LINES);
  const top = kind === "TASK" ? (height - lines.length * LINE_HEIGHT) / 2 - 3 : height;
  return lines.map((line, index) => svg("text", { x: width / 2, y: top + (index + 1) * LINE_HEIGHT }, line));
}
