/** Console of a simulated guest: a login that accepts every name, and a shell with a few commands. */

const columns = 64;
const lineKept = 200;

export class GuestTerminal {
  readonly #name: string;
  #user: string | undefined;
  #typed = "";

  constructor(name: string) {
    this.#name = name;
  }

  greeting(): string {
    return `\r\n${this.#name}, a simulated guest\r\n\r\n${this.#prompt()}`;
  }

  type(text: string): string {
    return Array.from(text, (character) => this.#key(character)).join("");
  }

  #key(character: string): string {
    if (character === "\r" || character === "\n") return this.#enter();
    if (character === "\u007F" || character === "\b") {
      if (this.#typed === "") return "";
      this.#typed = this.#typed.slice(0, -1);
      return "\b \b";
    }
    if (character < " " || this.#typed.length >= columns) return "";
    this.#typed += character;
    return character;
  }

  #enter(): string {
    const line = this.#typed.trim();
    this.#typed = "";
    if (this.#user === undefined) {
      if (line !== "") this.#user = line;
      return `\r\n${this.#prompt()}`;
    }
    const answer = this.#answer(line.slice(0, lineKept));
    return `\r\n${answer === "" ? "" : `${answer}\r\n`}${this.#prompt()}`;
  }

  #answer(line: string): string {
    switch (line) {
      case "":
        return "";
      case "hostname":
        return this.#name;
      case "whoami":
        return this.#user ?? "";
      case "exit":
        this.#user = undefined;
        return "logout";
      default:
        return `${line.split(" ")[0] ?? ""}: this guest is simulated and runs no programs`;
    }
  }

  #prompt(): string {
    return this.#user === undefined ? `${this.#name} login: ` : `${this.#user}@${this.#name}:~$ `;
  }
}
