export const Keys = ({ keys }: { readonly keys: string }) => keys.split(" ").map((key) => <kbd key={key}>{key}</kbd>);
