/**
 * Server side of the RFB protocol 3.8 (RFC 6143), as far as a viewer needs it for a text screen and a keyboard: no
 * password, raw rectangles with 32 bits per pixel.
 */
import { GuestTerminal } from "./terminal.ts";
import { TextScreen, screenSize } from "./screen.ts";

const width = screenSize.columns * screenSize.cellWidth;
const height = screenSize.rows * screenSize.cellHeight;

type Phase = "version" | "security" | "init" | "running";

/** Length of the client's messages by their first byte. Some of them contain an additional length (RFC 6143, 7.5). */
const messageBytes: Readonly<Record<number, number>> = { 0: 20, 2: 4, 3: 10, 4: 8, 5: 6, 6: 8 };

export class RfbServer {
  readonly #name: string;
  readonly #send: (bytes: Uint8Array) => void;
  readonly #terminal: GuestTerminal;
  readonly #screen = new TextScreen();
  #phase: Phase = "version";
  #unread = new Uint8Array(0);
  #lit = 0xff_ff_ff;
  #isAsked = false;
  #wasDrawn = false;

  constructor(name: string, send: (bytes: Uint8Array) => void) {
    this.#name = name;
    this.#send = send;
    this.#terminal = new GuestTerminal(name);
    this.#screen.write(this.#terminal.greeting());
    send(ascii("RFB 003.008\n"));
  }

  receive(bytes: Uint8Array): void {
    const all = new Uint8Array(this.#unread.length + bytes.length);
    all.set(this.#unread);
    all.set(bytes, this.#unread.length);
    this.#unread = all;
    while (this.#step());
  }

  #step(): boolean {
    switch (this.#phase) {
      case "version":
        return this.#take(12, () => {
          this.#phase = "security";
          this.#send(Uint8Array.of(1, 1));
        });
      case "security":
        return this.#take(1, () => {
          this.#phase = "init";
          this.#send(new Uint8Array(4));
        });
      case "init":
        return this.#take(1, () => {
          this.#phase = "running";
          this.#send(this.#serverInit());
        });
      case "running":
        return this.#message();
    }
  }

  #message(): boolean {
    const [kind] = this.#unread;
    if (kind === undefined) return false;
    const head = messageBytes[kind];
    // The length of an unknown message is unknown too, so drop all received data.
    if (head === undefined) return this.#take(this.#unread.length, () => undefined);
    if (this.#unread.length < head) return false;
    const view = viewOf(this.#unread);
    const more = kind === 2 ? view.getUint16(2) * 4 : kind === 6 ? Math.max(0, view.getInt32(4)) : 0;
    return this.#take(head + more, () => {
      if (kind === 0) this.#lit = litPixel(view);
      if (kind === 3) this.#asked(view.getUint8(1) === 1);
      if (kind === 4 && view.getUint8(1) === 1) this.#pressed(view.getUint32(4));
    });
  }

  #take(count: number, then: () => void): boolean {
    if (this.#unread.length < count || count === 0) return false;
    then();
    this.#unread = this.#unread.slice(count);
    return true;
  }

  #serverInit(): Uint8Array {
    const name = ascii(this.#name);
    const bytes = new Uint8Array(24 + name.length);
    const view = viewOf(bytes);
    view.setUint16(0, width);
    view.setUint16(2, height);
    // 32 bits per pixel, 24 of them used, little endian, true colour: red, green, blue from the top.
    bytes.set([32, 24, 0, 1, 0, 255, 0, 255, 0, 255, 16, 8, 0], 4);
    view.setUint32(20, name.length);
    bytes.set(name, 24);
    return bytes;
  }

  /** X11 keysyms of printable characters are equal to their character codes. */
  #pressed(keysym: number): void {
    const special: Readonly<Record<number, string>> = { 0xff_0d: "\r", 0xff_8d: "\r", 0xff_08: "\b" };
    const text = special[keysym] ?? (keysym >= 32 && keysym < 127 ? String.fromCodePoint(keysym) : "");
    this.#screen.write(this.#terminal.type(text));
    this.#draw();
  }

  #asked(isIncremental: boolean): void {
    this.#isAsked = true;
    if (!isIncremental) this.#wasDrawn = false;
    this.#draw();
  }

  #draw(): void {
    if (!this.#isAsked) return;
    const changed = this.#screen.takeChanged();
    const rows = this.#wasDrawn ? changed : Array.from({ length: screenSize.rows }, (_, row) => row);
    if (rows.length === 0) return;
    this.#isAsked = false;
    this.#wasDrawn = true;
    const rowBytes = 12 + width * screenSize.cellHeight * 4;
    const bytes = new Uint8Array(4 + rows.length * rowBytes);
    const view = viewOf(bytes);
    view.setUint16(2, rows.length);
    rows.forEach((row, at) => this.#drawRow(view, 4 + at * rowBytes, row));
    this.#send(bytes);
  }

  #drawRow(view: DataView, start: number, row: number): void {
    view.setUint16(start + 2, row * screenSize.cellHeight);
    view.setUint16(start + 4, width);
    view.setUint16(start + 6, screenSize.cellHeight);
    for (let y = 0; y < screenSize.cellHeight; y += 1)
      for (let x = 0; x < width; x += 1)
        if (this.#screen.isLit(row, y, x)) view.setUint32(start + 12 + (y * width + x) * 4, this.#lit, true);
  }
}

function litPixel(view: DataView): number {
  const colours = [0, 1, 2].map((each) => view.getUint16(8 + each * 2) * 2 ** view.getUint8(14 + each));
  return colours.reduce((sum, value) => sum + value, 0);
}

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
const ascii = (text: string): Uint8Array => Uint8Array.from(text, (character) => character.codePointAt(0) ?? 63);
