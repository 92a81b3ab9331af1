import { Terminal } from "@xterm/xterm";
import "@xterm/xterm/css/xterm.css";
import type { Show } from "./viewer.ts";

export const show: Show = (container, channel, callbacks) => {
  const terminal = new Terminal({ fontSize: 14, scrollback: 5_000, screenReaderMode: true, ...sheets() });
  openIn(container, terminal);
  const size = (): void => {
    // Guests do not learn the size of a serial terminal, so it uses all rows and columns that fit.
    const [cell] = container.querySelectorAll(".xterm-screen");
    const { width, height } = cell?.getBoundingClientRect() ?? { width: 0, height: 0 };
    if (width === 0 || height === 0) return;
    const columns = Math.floor((container.clientWidth - margin) / (width / terminal.cols));
    const rows = Math.floor((container.clientHeight - margin) / (height / terminal.rows));
    terminal.resize(Math.max(20, columns), Math.max(5, rows));
  };
  size();
  const observer = new ResizeObserver(size);
  observer.observe(container);
  const bytes = new TextEncoder();
  terminal.onData((text) => channel.readyState === WebSocket.OPEN && channel.send(bytes.encode(text)));
  channel.addEventListener("message", ({ data }) => {
    if (data instanceof ArrayBuffer) terminal.write(new Uint8Array(data));
  });
  terminal.focus();
  callbacks.onConnected();
  return {
    focus: () => terminal.focus(),
    close: () => {
      observer.disconnect();
      channel.close();
      terminal.dispose();
    },
  };
};

/** Padding and scroll bar, in pixels. */
const margin = 24;

/**
 * xterm.js writes style elements and style attributes, which the content security policy blocks. This document replaces
 * them with constructed style sheets and `element.style`, which the policy allows.
 */
function sheets(): { readonly documentOverride: Document } {
  return {
    documentOverride: new Proxy(document, {
      get: (target, key) => {
        const value: unknown = Reflect.get(target, key, target);
        if (key === "createElement") return createElement;
        return typeof value === "function" ? (value as (...values: unknown[]) => unknown).bind(target) : value;
      },
    }),
  };
}

/**
 * The scroll bar ignores `documentOverride` and uses the global document (xterm.js 6.0.0, CoreBrowserTerminal.ts). So
 * `createElement` is replaced while the terminal opens.
 */
function openIn(container: HTMLElement, terminal: Terminal): void {
  Object.defineProperty(document, "createElement", { configurable: true, value: createElement });
  try {
    terminal.open(container);
  } finally {
    Reflect.deleteProperty(document, "createElement");
  }
}

const createElement = (name: string): HTMLElement =>
  name === "style" ? styleElement() : styledByScript(elementOf(name));

const elementOf = (name: string): HTMLElement => Document.prototype.createElement.call(document, name);

function styledByScript(element: HTMLElement): HTMLElement {
  element.setAttribute = (name, value) => {
    if (name === "style") element.style.cssText = value;
    else Element.prototype.setAttribute.call(element, name, value);
  };
  return element;
}

/** Returns a template element, because even an empty style element violates the policy. */
function styleElement(): HTMLElement {
  const sheet = new CSSStyleSheet();
  document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
  const element = elementOf("template");
  Object.defineProperty(element, "textContent", {
    set: (text: string) => {
      sheet.replaceSync(text);
    },
  });
  Object.defineProperty(element, "remove", {
    value: () => {
      document.adoptedStyleSheets = document.adoptedStyleSheets.filter((other) => other !== sheet);
      Element.prototype.remove.call(element);
    },
  });
  return element;
}
