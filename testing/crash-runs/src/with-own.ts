/** Returns a port with one method replaced. */
export function withOwn<Port extends object, Name extends keyof Port>(port: Port, name: Name, own: Port[Name]): Port {
  return new Proxy(port, {
    get: (target, asked) => {
      if (asked === name) return own;
      const found: unknown = Reflect.get(target, asked);
      return typeof found === "function" ? (found.bind(target) as unknown) : found;
    },
  });
}
