const collator = new Intl.Collator("en", { numeric: true });

/** Sorts esx2 before esx10. */
export const naturally = (left: string, right: string): number => collator.compare(left, right);
