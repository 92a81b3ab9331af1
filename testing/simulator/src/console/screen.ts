/** A text screen as pixels. Each letter has three by five dots, and each dot has nine pixels. */

export const screenSize = { columns: 64, rows: 22, cellWidth: 12, cellHeight: 18 } as const;

const dot = 3;

/**
 * Dots of each character: one digit for each of its five rows, from the top. The bits 4, 2 and 1 are the dots from left
 * to right. Lower-case letters are drawn as capitals.
 */
const glyphs: Readonly<Record<string, string>> = {
  A: "25755",
  B: "65656",
  C: "34443",
  D: "65556",
  E: "74647",
  F: "74644",
  G: "34553",
  H: "55755",
  I: "72227",
  J: "11152",
  K: "55655",
  L: "44447",
  M: "57755",
  N: "65555",
  O: "25552",
  P: "65644",
  Q: "25563",
  R: "65655",
  S: "34216",
  T: "72222",
  U: "55557",
  V: "55552",
  W: "55775",
  X: "55255",
  Y: "55222",
  Z: "71247",
  "0": "75557",
  "1": "26227",
  "2": "71747",
  "3": "71317",
  "4": "55711",
  "5": "74717",
  "6": "74757",
  "7": "71222",
  "8": "75757",
  "9": "75717",
  " ": "00000",
  ":": "02020",
  "-": "00700",
  ".": "00002",
  ",": "00024",
  "/": "11244",
  _: "00007",
  "@": "25743",
  $: "36263",
  "~": "00360",
  "?": "71202",
};

export class TextScreen {
  readonly #lines: string[] = [""];
  readonly #changed = new Set<number>();

  write(text: string): void {
    for (const character of text) this.#put(character);
  }

  takeChanged(): readonly number[] {
    const changed = [...this.#changed].toSorted((one, other) => one - other);
    this.#changed.clear();
    return changed;
  }

  isLit(row: number, y: number, x: number): boolean {
    const character = this.#lines[row]?.[Math.floor(x / screenSize.cellWidth)] ?? " ";
    const glyph = glyphs[character.toUpperCase()] ?? glyphs["?"] ?? "";
    const [line, column] = [Math.floor(y / dot), Math.floor((x % screenSize.cellWidth) / dot)];
    if (column > 2 || line > 4) return false;
    return (Number(glyph[line]) & (4 >> column)) !== 0;
  }

  #put(character: string): void {
    const last = this.#lines.length - 1;
    const line = this.#lines[last] ?? "";
    if (character === "\n") this.#newLine();
    else if (character === "\b") this.#set(last, line.slice(0, -1));
    else if (character >= " " && line.length < screenSize.columns) this.#set(last, line + character);
  }

  #set(row: number, text: string): void {
    this.#lines[row] = text;
    this.#changed.add(row);
  }

  #newLine(): void {
    this.#lines.push("");
    if (this.#lines.length <= screenSize.rows) return;
    this.#lines.shift();
    for (let row = 0; row < screenSize.rows; row += 1) this.#changed.add(row);
  }
}
