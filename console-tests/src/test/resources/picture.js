/** Turns the console's diagram into an SVG file for the manual. ModelPicturesTest runs this in a browser. */
import { drawBpmn } from "/diagram/bpmn.js";

const MARGIN = 16;
const TINT = "#cfe3fc";
/** The console shrinks a diagram that is wider than its container. */
const CONTAINER_WIDTH = "4000px";

/**
 * @param {string} bpmn
 * @param {Record<string, string>} names the label of each element, by its id
 * @param {string[]} tinted the ids of the shapes to tint
 * @returns {Promise<string>} the text of the file
 */
export async function picture(bpmn, names, tinted) {
  const container = document.createElement("div");
  container.style.width = CONTAINER_WIDTH;
  document.body.replaceChildren(container);
  // The console gives each shape on the path the class "taken".
  await drawBpmn(container, { bpmn, names, path: tinted, flows: [], tokens: [], calls: [], interrupted: [] }, {});
  for (const outline of container.querySelectorAll(".taken > :is(rect, ellipse, path)[fill=white i]")) {
    outline.setAttribute("fill", TINT);
  }

  const drawing = container.querySelector("svg > g");
  const bounds = drawing.getBBox();
  const [x, y] = [bounds.x, bounds.y].map((start) => Math.floor(start) - MARGIN);
  const [width, height] = [bounds.width, bounds.height].map((size) => Math.ceil(size) + 2 * MARGIN);
  const svg = element("svg", { width, height, viewBox: `${x} ${y} ${width} ${height}` });
  // Without a background, the black lines would vanish on a dark page.
  svg.append(element("rect", { x, y, width, height, rx: 8, fill: "white" }), drawing);
  return new XMLSerializer().serializeToString(svg);
}

/**
 * @param {string} name
 * @param {Record<string, string | number>} attributes
 */
function element(name, attributes) {
  const created = document.createElementNS("http://www.w3.org/2000/svg", name);
  Object.entries(attributes).forEach(([key, value]) => created.setAttribute(key, String(value)));
  return created;
}
