/** Reads numbers as spreadsheets write them, in all languages: `1,234.5`, `1.234,5`, `1 234,5`, `16 GB`, `35 %`. */

export interface Quantity {
  readonly value: number;
  readonly unit?: string;
}

/** @returns two quantities if a comma or point may separate decimals or thousands, and none if this is not a number. */
export function quantitiesIn(typed: string): readonly Quantity[] {
  // East Asian keyboards type full-width digits and letters.
  const text = typed.replaceAll(/[！-～]/g, (sign) => sign.normalize("NFKC"));
  // Excel shortens large numbers to 1.6384E+04.
  if (/^\d(?:[.,]\d+)?E[-+]?\d{1,2}$/i.test(text.trim())) return [{ value: Number(text.trim().replace(",", ".")) }];
  const [, sign = "", digits, unit = ""] = /^([-+]?)(\d[\d.,'’\s]*)(%|[a-z]+)?$/i.exec(text.trim()) ?? [];
  if (digits === undefined) return [];
  const values = valuesOf(digits.trim().replaceAll(/[’\s]/g, "'"));
  const factor = sign === "-" ? -1 : 1;
  return values.map((value) => ({ value: factor * value, ...(unit === "" ? {} : { unit: unit.toLowerCase() }) }));
}

/**
 * Returns the separator of thousands that a number proves. Decimals prove that the other sign separates thousands.
 *
 * @param isWhole the column has no fractions, so that `16,384` has only one meaning.
 */
export function thousandsIn(text: string, isWhole: boolean): "," | "." | undefined {
  const last = /([.,])\d+\D*$/.exec(text)?.[1];
  if (last !== "," && last !== ".") return undefined;
  const [first, second] = quantitiesIn(text);
  if (first === undefined || /\dE/i.test(text)) return undefined;
  if (second !== undefined)
    return isWhole && first.unit === undefined && !Number.isInteger(second.value) && second.value >= 1
      ? last
      : undefined;
  return text.indexOf(last) < text.lastIndexOf(last) ? last : last === "," ? "." : ",";
}

function valuesOf(digits: string): readonly number[] {
  const isGrouped = (text: string, separator: string): boolean =>
    text.split(separator).every((group, index) => (index === 0 ? /^\d{1,3}$/.test(group) : /^\d{3}$/.test(group)));
  if (/^\d+$/.test(digits)) return [Number(digits)];
  const separators = [...new Set(digits.replaceAll(/\d/g, ""))];
  const [first = "", second, ...more] = separators;
  if (more.length > 0) return [];
  if (second !== undefined) {
    const at = digits.lastIndexOf(second);
    const [whole, decimals] = [digits.slice(0, at), digits.slice(at + 1)];
    const isNumber = second !== "'" && isGrouped(whole, first) && /^\d+$/.test(decimals);
    return isNumber ? [Number(`${whole.replaceAll(first, "")}.${decimals}`)] : [];
  }
  const grouped = isGrouped(digits, first) ? [Number(digits.replaceAll(first, ""))] : [];
  const hasDecimals = first !== "'" && /^\d+[.,]\d+$/.test(digits);
  return [...grouped, ...(hasDecimals ? [Number(digits.replace(",", "."))] : [])];
}
