import { runInChild } from "../child-task.ts";
import type { Measured, Order } from "./worker.ts";

export const measure = async (order: Order, signal: AbortSignal): Promise<Measured> =>
  await runInChild<Measured>(new URL("./worker.ts", import.meta.url), order, `the measurement "${order.task}"`, signal);
