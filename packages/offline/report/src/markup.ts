/**
 * HTML and SVG that are safe by construction. Only the `markup` tag creates a `Markup`, and it escapes every string
 * that it inserts. Attribute values must be in double quotes.
 */
class Markup {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  toString(): string {
    return this.#text;
  }
}

export type { Markup };

/** `false` and `undefined` insert nothing, for optional parts. */
export type Content = Markup | string | number | false | undefined | readonly Content[];

export function markup(parts: TemplateStringsArray, ...values: readonly Content[]): Markup {
  return new Markup(parts.map((part, at) => part + textOf(values[at])).join(""));
}

export const joined = (items: readonly Content[], separator: Content): readonly Content[] =>
  items.flatMap((item, at) => (at === 0 ? [item] : [separator, item]));

function textOf(content: Content): string {
  if (content === false || content === undefined) return "";
  if (content instanceof Markup || typeof content === "number") return content.toString();
  if (typeof content === "string") return content.replaceAll(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);
  return content.map(textOf).join("");
}
