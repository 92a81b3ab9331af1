/** Converts docs/ to HTML during the build, so that the controller serves the documentation of its own release. */
import { readFileSync, readdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { Marked } from "marked";

export function handbookOf(folder: string): ReadonlyMap<string, string> {
  const paths = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(".md"));
  const pages = new Set(paths);
  const aliases = JSON.parse(readFileSync(join(folder, "aliases.json"), "utf8")) as Record<string, string>;
  return new Map(
    paths.flatMap((path) => {
      const html = pageOf(readFileSync(join(folder, path), "utf8"), path, pages);
      const otherNames = Object.keys(aliases).filter((alias) => aliases[alias] === basename(path, ".md"));
      return [path, ...otherNames].map((name) => [fileOf(name), html] as const);
    }),
  );
}

/** All HTML pages are in one folder, so that an address stays valid when a page moves to another part of the manual. */
const fileOf = (path: string): string => (path === "README.md" ? "index.html" : `${basename(path, ".md")}.html`);

/**
 * @param page path of this page in docs/.
 * @param pages paths of all pages. Links to other files become plain text because the controller does not serve them.
 */
export function pageOf(markdown: string, page: string, pages: ReadonlySet<string>): string {
  const title = /^# (.*)$/m.exec(markdown)?.[1] ?? "Trunkline";
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, text }) {
        return `<h${depth} id="${anchorOf(text)}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ href, tokens }) {
        const words = this.parser.parseInline(tokens);
        const [path = "", anchor] = href.split("#");
        const target = anchor === undefined ? "" : `#${anchor}`;
        if (/^https?:/.test(href)) return `<a href="${escaped(href)}" rel="noreferrer">${words}</a>`;
        if (path === "") return `<a href="${escaped(target)}">${words}</a>`;
        const linked = join(dirname(page), path);
        return pages.has(linked) ? `<a href="${escaped(fileOf(linked) + target)}">${words}</a>` : words;
      },
      // The build has no screenshots, because their reader has the real pages.
      image: ({ href, text }) =>
        href.endsWith(".png") ? "" : `<img src="${escaped(join(dirname(page), href))}" alt="${escaped(text)}">`,
      html: ({ text }) => escaped(text),
    },
  });
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escaped(title)} · Trunkline</title>
<link rel="stylesheet" href="help.css">
</head>
<body>
<nav><a href="/">Trunkline</a> <a href="./">All pages</a></nav>
<main>
${marked.parse(markdown, { async: false })}</main>
</body>
</html>
`;
}

/** Builds the same anchors as GitHub, because the links between the pages use them. */
const anchorOf = (text: string): string =>
  text
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, "")
    .trim()
    .replaceAll(/\s/g, "-");

const escaped = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;");
