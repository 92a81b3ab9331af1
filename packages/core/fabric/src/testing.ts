/** Fabrics and helpers for the tests of other packages. */
export { buildFabric } from "./fabric.fixture.ts";
export { reversed, throughDocument } from "./imports/golden.fixture.ts";
