import { Link, useSearchParams } from "react-router";

export function NextPage({ nextCursor }: { readonly nextCursor: string | null }) {
  const [search] = useSearchParams();
  const to = (cursor: string | null): string => {
    const next = new URLSearchParams(search);
    if (cursor === null) next.delete("cursor");
    else next.set("cursor", cursor);
    return `?${next.toString()}`;
  };
  if (nextCursor === null && !search.has("cursor")) return null;
  return (
    <nav className="tl-pages" aria-label="Pages">
      {search.has("cursor") && <Link to={to(null)}>First page</Link>}
      {nextCursor !== null && <Link to={to(nextCursor)}>Next page</Link>}
    </nav>
  );
}
