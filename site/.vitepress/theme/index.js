import "photoswipe/style.css";
import DefaultTheme from "vitepress/theme";
import "./style.css"; // after the theme, whose rules it overrides

/**
 * Gives the viewer an entry in the history for as long as it is open, so that Back closes it.
 *
 * @param {import("photoswipe").default} viewer
 */
function closeOnBack(viewer) {
  // VitePress scrolls to this position on Back. With 0, it would scroll to the address's anchor instead.
  history.replaceState({ scrollPosition: Math.max(scrollY, 1) }, "");
  history.pushState(null, "");
  let hasEntry = true;
  const onBack = () => {
    hasEntry = false;
    viewer.close();
  };
  addEventListener("popstate", onBack, { once: true });
  viewer.on("close", () => {
    if (hasEntry) {
      removeEventListener("popstate", onBack);
      history.back();
    }
  });
}

/**
 * Shows a clicked picture in a viewer, where it can be zoomed and dragged.
 *
 * @param {MouseEvent} event
 */
async function enlarge({ target }) {
  const image = target instanceof Element && target.closest(".picture")?.querySelector("img");
  if (image) {
    const { default: PhotoSwipe } = await import("photoswipe");
    if (document.querySelector(".pswp")) {
      return; // a double click, while the viewer's code was loading
    }
    const { src, alt, naturalWidth, naturalHeight } = image;
    const width = Number(image.getAttribute("width")) || naturalWidth; // a Mermaid diagram has no size of its own
    const height = (width * naturalHeight) / naturalWidth;
    // The viewer opens at the picture's own size, because fitting it to a phone would not enlarge it.
    const viewer = new PhotoSwipe({
      dataSource: [{ src, alt, width, height }],
      initialZoomLevel: 1,
      secondaryZoomLevel: "fit",
      bgOpacity: 1,
      showAnimationDuration: 0, // the viewer can't be closed while it fades in
    });
    closeOnBack(viewer);
    viewer.init();
  }
}

/** @type {import("vitepress").Theme} */
export default {
  extends: DefaultTheme,
  enhanceApp({ router }) {
    if (import.meta.env.SSR) {
      return;
    }
    document.addEventListener("click", enlarge);
    // For an address such as /docs/tutorial/, the host sends the empty 404 page, but VitePress finds the page. Its
    // first load leaves out the text, which it expects in the HTML. So load the page again once it is mounted.
    if (!document.querySelector("#app > *")) {
      router.onAfterRouteChange = () => {
        router.onAfterRouteChange = undefined;
        setTimeout(() => router.go());
      };
    }
  },
};
