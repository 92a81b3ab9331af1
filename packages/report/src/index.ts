export { countsText, pageStart, reportPage } from "./page.ts";
export { counted, placeText } from "./parts.ts";
export { verdictOf } from "./verdict.ts";
