/** `@trunkline/importers/testing`: sample exports, and the steps that read them, for the tests of other packages. */
export { Notes } from "./notes.ts";
export { readRvtools } from "./rvtools/read-rvtools.ts";
export { rvtoolsSheets, sampleVms } from "./rvtools/rvtools.fixture.ts";
