/** Draws BPMN with the library bpmn-visualization, which is loaded with the first diagram. */

const LIBRARY = "../bpmn-visualization.js";
const MARGIN = 16;
const MIN_SCALE = 0.1;
const MAX_SCALE = 3;
/** A diagram that would have to be smaller than this to fit is scrolled instead. */
const READABLE_SCALE = 0.75;
const FONT_SIZE = 12;
/** The width of a label that lies outside its shape, unless the model gives one. */
const LABEL_WIDTH = 90;
/** The model's label widths fit the modeler's font, which may be narrower. */
const LABEL_SLACK = 1.2;
/** Most urgent first. The badges keep their colours in dark mode. */
const BADGES = { FAILED: "#c01c28", OVERDUE: "#8f5700", WAITING: "#1a5fb4" };

const INTERRUPTED = "#5a6067";
const SUB_PROCESSES = ["subProcess", "transaction", "adHocSubProcess"];

/** Begins each id in the drawing. The library would read "e2" as a number, and "constructor" as an id that is taken. */
const ID_PREFIX = "id-";
const ID_ATTRIBUTE = / (?:id|default|bpmnElement|\w+Ref)="/g;

/** @param {string} id in the model */
const cellId = (id) => ID_PREFIX + id;
/** @param {string} id in the drawing */
const modelId = (id) => id.slice(ID_PREFIX.length);

const ruler = /** @type {CanvasRenderingContext2D} */ (document.createElement("canvas").getContext("2d"));
ruler.font = `${FONT_SIZE}px Arial, Helvetica, sans-serif`;

/**
 * Draws a model with its path and tokens. Waits until the container is on the page, where text can be measured.
 * @param {HTMLElement} container
 * @param {Progress} progress
 * @param {{
 *   badge: (tokens: Token[]) => string,
 *   droppedBadge: (step: { count: number }) => string,
 *   open: (instance: string) => void,
 * }} page
 */
export async function drawBpmn(container, progress, { badge, droppedBadge, open }) {
  /** @type {{ default: BpmnLibrary }} */
  const { default: library } = await import(LIBRARY);
  await shown(container);
  const viewer = new library.BpmnVisualization({ container });
  const { graph, bpmnElementsRegistry: elements } = viewer;
  graph.setEnabled(false);
  graph.autoScroll = false; // or dragging enlarges the canvas
  usePlainLabels(graph, new Map(Object.entries(progress.names)));
  viewer.load((progress.bpmn ?? "").replace(ID_ATTRIBUTE, "$&" + ID_PREFIX));

  /** @param {string[]} ids */
  const drawn = (ids) => ids.filter((id) => graph.getModel().getCell(cellId(id)));
  /** @type {(ids: string[], name: string) => void} */
  const mark = (ids, name) => elements.addCssClasses(drawn(ids).map(cellId), name);
  const urgency = Object.keys(BADGES);
  const tokens = progress.tokens
    .filter(({ shape }) => shape)
    .toSorted((a, b) => urgency.indexOf(a.state) - urgency.indexOf(b.state));
  const dropped = (progress.dropped ?? []).filter(({ activity }) => drawn([activity]).length > 0);
  const calls = new Map(progress.calls.map(({ activity, instance }) => [activity, instance]));
  /**
   * A sub-process has its name where other shapes have their badge.
   * @param {string} shape
   */
  const badgePosition = (shape) =>
    SUB_PROCESSES.includes(elements.getModelElementsByIds(cellId(shape))[0]?.kind) ? "top-right" : "top-center";
  /** @type {(shape: string, text: string, color: string, position?: string) => void} */
  const addBadge = (shape, text, color, position = badgePosition(shape)) =>
    elements.addOverlays(cellId(shape), {
      position,
      label: `\u00a0${text}\u00a0`,
      style: { font: { color: "#ffffff", size: 13 }, fill: { color }, stroke: { color, width: 3 } },
    });
  graph.batchUpdate(() => {
    mark([...progress.path, ...progress.flows], "taken");
    mark([...calls.keys()], "link");
    for (const [shape, some] of Map.groupBy(tokens, (token) => token.shape ?? "")) {
      mark([shape], some[0].state);
      addBadge(shape, badge(some), BADGES[some[0].state]);
    }
    for (const shape of drawn(progress.interrupted).filter((id) => !tokens.some((token) => token.shape === id))) {
      mark([shape], "interrupted");
      addBadge(shape, "interrupted", INTERRUPTED);
    }
    for (const step of dropped) {
      mark([step.activity], "dropped");
      const hasBadge = [...tokens.map(({ shape }) => shape), ...progress.interrupted].includes(step.activity);
      addBadge(step.activity, droppedBadge(step), BADGES.FAILED, hasBadge ? "bottom-center" : undefined);
    }
  });
  container.addEventListener("click", ({ target }) => {
    const called = calls.get(
      modelId(/** @type {Element} */ (target).closest("[data-bpmn-id]")?.getAttribute("data-bpmn-id") ?? ""),
    );
    if (called) {
      open(called);
    }
  });
  return navigate(container, graph, tokens[0]?.shape ?? dropped[0]?.activity);
}

/** @param {HTMLElement} element */
async function shown(element) {
  const { promise, resolve } = Promise.withResolvers();
  const observer = new ResizeObserver(() => element.isConnected && resolve(null));
  observer.observe(element);
  await promise;
  observer.disconnect();
}

/**
 * Makes labels SVG text. The library's HTML labels would render markup in names, and need inline styles, which the
 * page's security policy forbids.
 * @param {Graph} graph
 * @param {Map<string, string>} names
 */
function usePlainLabels(graph, names) {
  graph.setHtmlLabels(false);
  // From the top, a long label grows away from its event.
  Object.assign(graph.getStylesheet().getDefaultVertexStyle(), { fontSize: FONT_SIZE, verticalAlign: "top" });
  Object.assign(graph.getStylesheet().getDefaultEdgeStyle(), { fontSize: FONT_SIZE });
  graph.getLabel = (cell) => {
    const name = names.get(modelId(cell.id));
    if (!name) {
      return "";
    }
    const { labelWidth, rounded, shape } = graph.getCellStyle(cell);
    if (shape === "swimlane") {
      return wrap(name, Math.min(cell.geometry.width, cell.geometry.height));
    }
    if (cell.vertex && rounded) {
      return wrap(name, cell.geometry.width - 10);
    }
    const given = cell.vertex ? labelWidth : cell.geometry.width;
    const words = name.split(/\s+/).map((word) => ruler.measureText(word).width);
    return wrap(name, Math.max((given ?? 0) * LABEL_SLACK, LABEL_WIDTH, ...words));
  };
}

/**
 * Breaks text into lines, as SVG does not. A word is split only if it is longer than a line.
 * @param {string} text
 * @param {number} width
 */
function wrap(text, width) {
  /** @param {string} line */
  const fits = (line) => ruler.measureText(line.trim()).width <= width;
  const lines = [""];
  for (const word of text.trim().split(/\s+/)) {
    const [first, ...rest] = fits(word) ? [word] : word;
    for (const piece of [" " + first, ...rest]) {
      if (fits(lines[lines.length - 1] + piece)) {
        lines[lines.length - 1] += piece;
      } else {
        lines.push(piece);
      }
    }
  }
  return lines.map((line) => line.trim()).join("\n");
}

/**
 * Scales the drawing, and leaves panning to the container's scrollbars, which also serve touch and keyboard.
 * @param {HTMLElement} container
 * @param {Graph} graph
 * @param {string} [focus] the shape to scroll to
 */
function navigate(container, graph, focus) {
  const { view } = graph;
  const size = () => {
    const { x, y, width, height } = graph.getGraphBounds();
    return {
      left: x / view.scale - view.translate.x,
      top: y / view.scale - view.translate.y,
      width: width / view.scale + 2 * MARGIN,
      height: height / view.scale + 2 * MARGIN,
    };
  };
  /** @param {number} wanted */
  const scaleTo = (wanted) => {
    const { left, top, width } = size();
    const scale = Math.min(MAX_SCALE, Math.max(MIN_SCALE, wanted));
    const centred = Math.max(0, (container.clientWidth / scale - width) / 2);
    view.scaleAndTranslate(scale, MARGIN - left + centred, MARGIN - top);
  };
  const fitting = () => Math.min(1, container.clientWidth / size().width);
  const showFocus = () => {
    scaleTo(Math.max(READABLE_SCALE, fitting()));
    const shape = focus && view.getState(graph.getModel().getCell(cellId(focus)));
    if (shape) {
      container.scrollTo(
        shape.getCenterX() - container.clientWidth / 2,
        shape.getCenterY() - container.clientHeight / 2,
      );
    }
  };
  showFocus();

  let shownWidth = container.offsetWidth;
  const observer = new ResizeObserver(() => requestAnimationFrame(onResize));
  const onResize = () => {
    if (!container.isConnected) {
      observer.disconnect();
      graph.destroy(); // it listens to the window
    } else if (container.offsetWidth !== shownWidth) {
      shownWidth = container.offsetWidth;
      showFocus();
    }
  };
  observer.observe(container);

  return {
    /** @param {number} factor */
    zoom(factor) {
      const before = view.scale;
      const [x, y] = [
        container.scrollLeft + container.clientWidth / 2,
        container.scrollTop + container.clientHeight / 2,
      ];
      scaleTo(before * factor);
      container.scrollTo(
        (x * view.scale) / before - container.clientWidth / 2,
        (y * view.scale) / before - container.clientHeight / 2,
      );
    },
    fit: () => scaleTo(Math.min(fitting(), parseFloat(getComputedStyle(container).maxHeight) / size().height)),
  };
}
