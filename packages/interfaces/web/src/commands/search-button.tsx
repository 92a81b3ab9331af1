import { SearchIcon } from "@patternfly/react-icons/dist/esm/icons/search-icon";
import { Suspense, lazy, useEffect, useState } from "react";
import { limits } from "../limits.ts";
import { paletteKeys, searchKey, useCommand } from "./commands.tsx";
import { Keys } from "./keys.tsx";

const load = async () => ({ default: (await import("./palette.tsx")).Palette });
const Palette = lazy(load);

export function SearchButton() {
  const [isOpen, setOpen] = useState(false);
  const open = (): void => setOpen(true);
  useEffect(() => {
    // Loads the palette shortly after the page. Otherwise the first keys typed after opening the palette would be lost.
    const timer = window.setTimeout(() => void load(), limits.preloadDelayMs);
    return () => window.clearTimeout(timer);
  }, []);
  useCommand({ keys: paletteKeys, label: "Search or run a command", run: open, isOn: !isOpen });
  useCommand({ keys: searchKey, label: "Search", run: open, isOn: !isOpen });
  return (
    <>
      <button type="button" className="tl-search" onClick={open}>
        <SearchIcon />
        <span>Search or run a command</span>
        <Keys keys={paletteKeys} />
      </button>
      {isOpen && (
        <Suspense>
          <Palette onClose={() => setOpen(false)} />
        </Suspense>
      )}
    </>
  );
}
