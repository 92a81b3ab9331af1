import { expect, it } from "vitest";
import { scriptsOf } from "./first-scripts.ts";

it("finds scripts and preloaded modules without duplicates, but no style sheets", () => {
  const page = `<link rel="icon" href="/assets/mark.svg"><link rel="stylesheet" crossorigin href="/assets/a.css">
    <script type="module" crossorigin src="/assets/index-1.js"></script>
    <link rel="modulepreload" crossorigin href="/assets/react-2.js"><link rel="modulepreload" href="/assets/react-2.js">`;
  expect(scriptsOf(page)).toEqual(["/assets/index-1.js", "/assets/react-2.js"]);
});
