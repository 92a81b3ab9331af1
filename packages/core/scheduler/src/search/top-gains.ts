/** Values whose highest is needed often while few of them change. Each block of values caches its own highest. */
export class TopGains {
  readonly values: Float64Array;
  readonly #tops: Float64Array;
  readonly #isStale: Uint8Array;

  constructor(count: number) {
    this.values = new Float64Array(count).fill(-Infinity);
    const blocks = Math.ceil(count / blockSize);
    this.#tops = new Float64Array(blocks).fill(-Infinity);
    this.#isStale = new Uint8Array(blocks);
  }

  of(index: number): number {
    return this.values[index] ?? -Infinity;
  }

  set(index: number, value: number): void {
    const block = Math.floor(index / blockSize);
    const top = this.#tops[block] ?? -Infinity;
    if (value >= top) this.#tops[block] = value;
    else if ((this.values[index] ?? -Infinity) >= top) this.#isStale[block] = 1;
    this.values[index] = value;
  }

  setAll(values: Float64Array): void {
    this.values.set(values);
    this.#isStale.fill(1);
  }

  /** @returns the first index of the highest value, or -1 if all are minus infinity. */
  top(): number {
    let best = -1;
    let value = -Infinity;
    for (let block = 0; block < this.#tops.length; block += 1) {
      const top = this.#topOf(block);
      if (top <= value) continue;
      best = block;
      value = top;
    }
    if (best < 0) return -1;
    const end = Math.min(this.values.length, (best + 1) * blockSize);
    for (let index = best * blockSize; index < end; index += 1) if (this.values[index] === value) return index;
    return -1;
  }

  /** First index from `from` on with at least this value, or the number of values. Skips blocks with lower values. */
  nextNear(from: number, value: number): number {
    let index = from;
    while (index < this.values.length) {
      if (index % blockSize === 0 && this.#topOf(index / blockSize) < value) index += blockSize;
      else if ((this.values[index] ?? -Infinity) >= value) return index;
      else index += 1;
    }
    return this.values.length;
  }

  #topOf(block: number): number {
    if (this.#isStale[block] === 1) {
      let top = -Infinity;
      const end = Math.min(this.values.length, (block + 1) * blockSize);
      for (let index = block * blockSize; index < end; index += 1) {
        const value = this.values[index] ?? -Infinity;
        if (value > top) top = value;
      }
      this.#tops[block] = top;
      this.#isStale[block] = 0;
    }
    return this.#tops[block] ?? -Infinity;
  }
}

const blockSize = 64;
