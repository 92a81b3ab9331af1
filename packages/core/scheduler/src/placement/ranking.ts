/** The order of hosts that every choice of a target uses. Pure. */

/** Costs that differ by less count as equal. This is one percent of a host's capacity, which is within the noise. */
const noisePoints = 0.1;

/** Sorts by cost. Equal hosts are in the order of their names, so that a plan and its action choose the same one. */
export function byCost<Option extends { readonly host: string }>(
  options: readonly Option[],
  costOf: (option: Option) => number,
): Option[] {
  let level = -Infinity;
  return options
    .map((option) => ({ option, cost: costOf(option) }))
    .sort((one, other) => one.cost - other.cost)
    .map(({ option, cost }) => {
      if (cost > level + noisePoints) level = cost;
      return { option, level };
    })
    .sort((one, other) => one.level - other.level || (one.option.host < other.option.host ? -1 : 1))
    .map(({ option }) => option);
}
