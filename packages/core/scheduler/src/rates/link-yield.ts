/**
 * Limits the bandwidth of migrations on a link that other traffic uses. Each measurement updates the limit: it falls at
 * once when other traffic rises, and at most doubles when other traffic ends.
 *
 * Part of the link stays free, because other traffic can only show a need for more bandwidth if there is room to grow.
 * If the link stays full although migrations leave this room, other traffic needs more, and the limit falls by a third
 * with each measurement. A single full measurement is ignored and three are averaged: QEMU sends ten bursts a second,
 * and rates are set in steps of 1 MiB/s. Migrations keep a small minimum, because a migration without progress never
 * ends.
 */
import { assert } from "@trunkline/model";

export interface LinkSample {
  /** Traffic in the busier direction since the last measurement, and the part of it that migrations sent. */
  readonly carriedBps: number;
  readonly movesBps: number;
}

export class LinkYield {
  readonly #capacityBps: number;
  readonly #maxBps: number;
  #wasContested = false;
  #othersBefore: readonly number[] = [];
  #carriedBefore: readonly number[] = [];
  #silentSamples = 0;
  allowedBps: number;

  /** @param budgetBps configured maximum for migrations; undefined: all free bandwidth. */
  constructor(capacityBps: number, budgetBps: number | undefined) {
    assert(capacityBps > 0, "a link carries something");
    this.#capacityBps = capacityBps;
    this.#maxBps = Math.min(budgetBps ?? Infinity, (capacityBps * usedShare) / withHeaders);
    this.allowedBps = this.#maxBps;
  }

  /** For links without counters: uses the configured rate of other traffic. */
  trust(othersBps: number): void {
    const freeBps = (this.#capacityBps * promisedShare - othersBps) / withHeaders;
    this.allowedBps = Math.min(Math.max(freeBps, this.#capacityBps * floorShare), this.#maxBps);
  }

  observe({ carriedBps, movesBps }: LinkSample): number {
    // Ignore readings above the capacity of the link. They are late and include traffic of the previous interval.
    if (carriedBps > this.#capacityBps * possibleShare) return this.allowedBps;
    const othersBps = this.#smoothed(Math.max(0, carriedBps - movesBps * withHeaders));
    const floorBps = Math.min(this.#capacityBps * floorShare, this.#maxBps);
    const freeBps = (this.#capacityBps * usedShare - othersBps) / withHeaders;
    const carried = [...this.#carriedBefore, carriedBps];
    this.#carriedBefore = carried.slice(-(averagedSamples - 1));
    const isContested = mean(carried) >= this.#capacityBps * fullShare && othersBps >= this.#capacityBps * noticedShare;
    const step = !isContested ? growth : this.#wasContested ? retreat : 1;
    this.#wasContested = isContested;
    const nextBps = Math.min(freeBps, this.allowedBps * step);
    this.allowedBps = Math.min(Math.max(nextBps, floorBps), this.#maxBps);
    return this.allowedBps;
  }

  /**
   * Average of three measurements. Large increases count at once. Large decreases count after three measurements: a
   * connection that lost a packet pauses for some tenths of a second and needs its bandwidth again.
   */
  #smoothed(othersBps: number): number {
    const usualBps = mean(this.#othersBefore.length === 0 ? [othersBps] : this.#othersBefore);
    const jumpBps = Math.max(this.#capacityBps * jumpShare, this.allowedBps * burstShare);
    if (usualBps - othersBps > jumpBps && this.#silentSamples < samplesUntilOverload) {
      this.#silentSamples += 1;
      return usualBps;
    }
    this.#silentSamples = 0;
    const isOther = Math.abs(othersBps - usualBps) > jumpBps;
    this.#othersBefore = [...(isOther ? [] : this.#othersBefore), othersBps].slice(-averagedSamples);
    return mean(this.#othersBefore);
  }
}

/** The rate that migrations get on a link that already carries other traffic. */
export const rateBeside = (capacityBps: number, othersBps: number): number =>
  new LinkYield(capacityBps, undefined).observe({ carriedBps: Math.min(capacityBps, othersBps), movesBps: 0 });

const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;

/**
 * Shares of the link for all traffic. `fullShare`: port counters show at most 98.4 % of an Ethernet link, because they
 * leave out preamble, checksum and gap (1514 of 1538 bytes).
 */
const usedShare = 0.97;
/** Usable share of a link without port counters. The remaining tenth is for bursts of other traffic. */
const promisedShare = 0.9;
const fullShare = 0.98;
const possibleShare = 1.1;
const noticedShare = 0.02;
const jumpShare = 0.1;
/**
 * Other traffic counts as changed only above this share of the migrations' limit. Smaller changes may come from QEMU's
 * bursts: one burst more or less changes a measurement by a quarter of the migration traffic, and the average by a
 * third of that.
 */
const burstShare = 0.4;
const samplesUntilOverload = 2;
const averagedSamples = 3;
/** Minimum for migrations. */
const floorShare = 0.05;
const growth = 2;
const retreat = 0.7;
/** Ethernet, IP and TCP headers per 1460 bytes of data, plus acknowledgements. */
const withHeaders = 1.05;
