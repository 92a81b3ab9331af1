/** Location of the built pages, for the controller. All other code in this package runs in browsers. */
export const pagesFolder = new URL("../dist/pages/", import.meta.url);
