export type DocumentPath = readonly (string | number)[];

export type Problem = { readonly path: DocumentPath; readonly message: string; readonly hint: string };

export type Part<T> = { readonly path: DocumentPath; readonly value: T };
