import type { Neighbour } from "./routers.ts";
import type { Break } from "../traffic-path.ts";

export type Step =
  | { readonly kind: "arrived" }
  | { readonly kind: "deliver"; readonly segment: string }
  | { readonly kind: "forward"; readonly next: readonly Neighbour[] }
  | {
      readonly kind: "open";
      readonly next: readonly (Neighbour & { readonly probability: number })[];
      readonly why: string;
    }
  | { readonly kind: "broken"; readonly why: Break }
  | { readonly kind: "unknown"; readonly why: string };
