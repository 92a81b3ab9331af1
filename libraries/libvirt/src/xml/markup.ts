/**
 * Matches the tags of well-formed XML, and skips comments, CDATA and declarations. Groups: the slash of an end tag, the
 * name, the attributes, and the slash of an empty element.
 */
export const markup =
  /<!--[\s\S]*?-->|<!\[CDATA\[[\s\S]*?\]\]>|<[?!][^>]*>|<(\/?)([A-Za-z_][\w:.-]*)((?:\s+[\w:.-]+\s*=\s*(?:"[^"]*"|'[^']*'))*)\s*(\/?)>/gu;
