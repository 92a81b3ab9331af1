/**
 * Score of the cluster for the search: points that all VMs lose by load and traffic, points for broken rules, and costs of moves. A
 * host's points are the weight of its VMs times its loss, so a move changes the points of only two hosts.
 */
import { Claims, noClaims } from "../placement/claims.ts";
import type { Claim } from "../placement/claims.ts";
import { RuleCounts } from "../rules/rule-counts.ts";
import type { Affinities, ScoreTable } from "../search/score-table.ts";
import { BurstRisk } from "./burst-risk.ts";
import type { BalanceCluster } from "./cluster.ts";
import { add, columnsOf } from "./columns.ts";
import { comfortMemoryRatio, fullnessPoints, pointsLost, unevenPoints } from "./points-lost.ts";
import { maxUplinkRatio } from "./uplinks.ts";
import { TrafficPoints } from "./traffic-points.ts";
import { hasManyHosts } from "../search/likely-targets.ts";

export interface MoveConstraints {
  readonly isForbidden: (vm: number, host: number) => boolean;
  /** The VM left this host recently, and returns only for a rule. */
  readonly isReturn: (vm: number, host: number) => boolean;
  readonly costOf: (vm: number, host: number) => number;
  /** The part of the cost that comes from the target's hardware, and not from the checks. */
  readonly targetCostOf: (vm: number, host: number) => number;
}

export const noConstraints: MoveConstraints = {
  isForbidden: () => false,
  isReturn: () => false,
  costOf: () => 0,
  targetCostOf: () => 0,
};

export class PressureTable implements ScoreTable {
  readonly vmCount: number;
  readonly hostCount: number;
  readonly hosts: BalanceCluster["hosts"];
  readonly affinities: Affinities | undefined;
  readonly #hosts: Int32Array;
  readonly #origins: Int32Array;
  readonly #isClosed: Uint8Array;
  readonly #isHeldBack: Uint8Array;
  readonly #rules: RuleCounts;
  readonly #constraints: MoveConstraints;
  readonly #cluster: BalanceCluster;
  readonly #claims: Claims;
  readonly #vmCopied: Float64Array;
  readonly #vmThreads: Float64Array;
  readonly #vmBursts: Float64Array;
  readonly #vmMemory: Float64Array;
  readonly #vmDemand: Float64Array;
  readonly #vmFrees: Float64Array;
  readonly #vmWeight: Float64Array;
  readonly #vmReserved: Float64Array;
  readonly #threads: Float64Array;
  readonly #memory: Float64Array;
  readonly #usedThreads: Float64Array;
  readonly #bursts: Float64Array;
  readonly #risk: BurstRisk;
  readonly #usedMemory: Float64Array;
  readonly #assignedMemory: Float64Array;
  readonly #capacityLeft: Float64Array;
  readonly #freeLeft: Float64Array;
  readonly #unreserved: Float64Array;
  readonly #weight: Float64Array;
  readonly #points: Float64Array;
  readonly #uplink: Float64Array;
  readonly #sent: Float64Array;
  readonly #received: Float64Array;
  readonly #vmSends: Float64Array;
  readonly #vmReceives: Float64Array;
  readonly #traffic: TrafficPoints | undefined;
  /** Infinite if memory is not spread evenly. */
  readonly #meanMemoryRatio: number;
  #removedTraffic = 0;
  #keepsMemory = true;
  #removedVm = -1;
  #removedScore = 0;
  #pressure = 0;
  #costs = 0;
  #movesSinceSum = 0;

  constructor(cluster: BalanceCluster, constraints: MoveConstraints) {
    const { places, vms, hosts, first, traffic } = columnsOf(cluster);
    this.vmCount = cluster.vms.length;
    this.hostCount = cluster.hosts.length;
    this.hosts = cluster.hosts;
    this.#constraints = constraints;
    this.#cluster = cluster;
    this.#claims = new Claims(cluster.claims);
    this.#vmCopied = vms.copiedMiB;
    this.#origins = places;
    this.#hosts = places.slice();
    this.#traffic = traffic && new TrafficPoints(traffic, this.#hosts, this.hostCount);
    this.affinities = this.#traffic;
    const ofOpen = (values: Float64Array): number => sumOf(values.filter((_, host) => hosts.isClosed[host] === 0));
    this.#meanMemoryRatio = cluster.spreadMemory
      ? ofOpen(first.demandMiB) / Math.max(1, ofOpen(hosts.memoryMiB))
      : Infinity;
    this.#rules = new RuleCounts(cluster.counted, places, this.hostCount);
    this.#isHeldBack = vms.isHeldBack;
    this.#vmThreads = vms.threads;
    this.#vmBursts = vms.burstThreads;
    this.#vmMemory = vms.assignedMiB;
    this.#vmDemand = vms.demandMiB;
    this.#vmFrees = vms.freesMiB;
    this.#vmWeight = vms.weight;
    this.#vmReserved = vms.reservedThreads;
    this.#vmSends = vms.txBps;
    this.#vmReceives = vms.rxBps;
    this.#isClosed = hosts.isClosed;
    this.#threads = hosts.threads;
    this.#memory = hosts.memoryMiB;
    this.#uplink = hosts.uplinkBps;
    this.#usedThreads = first.threads.slice();
    this.#bursts = first.burstThreads.slice();
    const openThreads = Math.max(1, ofOpen(hosts.threads));
    this.#risk = new BurstRisk({
      cpuRatio: sumOf(first.threads) / openThreads,
      peakRatio: cluster.peakThreads / openThreads,
      reserveRatio: sumOf(first.burstThreads) / openThreads,
    });
    this.#usedMemory = first.demandMiB.slice();
    this.#assignedMemory = first.assignedMiB.slice();
    this.#capacityLeft = first.capacityLeftMiB.slice();
    this.#freeLeft = first.freeLeftMiB.slice();
    this.#unreserved = first.unreservedThreads.slice();
    this.#weight = first.weight.slice();
    this.#sent = first.txBps.slice();
    this.#received = first.rxBps.slice();
    this.#points = new Float64Array(this.hostCount);
    for (let host = 0; host < this.hostCount; host += 1) this.#updatePoints(host);
  }

  /** Lets any move take a host's last memory: for standby, and for the steps towards a placement that is decided. */
  withAllMemory(): this {
    this.#keepsMemory = false;
    return this;
  }

  hostOf(vm: number): number {
    return this.#hosts[vm] ?? -1;
  }

  score(): number {
    return this.pressure() + this.#rules.points() + this.#costs;
  }

  /** Points for load, traffic and the risk of bursts. */
  pressure(): number {
    return this.#pressure + (this.#traffic?.total ?? 0);
  }

  /** Points for avoidable traffic. */
  networkPoints(): number {
    return Math.max(0, this.#traffic?.total ?? 0);
  }

  /** Describes the traffic of the VM that costs most on `host` compared with `other`. */
  detourOf(vm: number, host: number, other?: number): string | undefined {
    return this.#traffic?.costs.worstAt(vm, host, this.#hosts, other);
  }

  trafficPointsAt(vm: number, host: number): number {
    return this.#traffic === undefined ? 0 : this.#traffic.at(vm, host);
  }

  /** Points for the present load and traffic alone. */
  lostPoints(): number {
    let points = this.networkPoints();
    for (let host = 0; host < this.hostCount; host += 1)
      points += this.weightOf(host) * pointsLost(this.cpuRatioOf(host), this.memoryDemandRatioOf(host));
    return points;
  }

  burstRatioOf(host: number): number {
    return (this.#bursts[host] ?? 0) / (this.#threads[host] ?? 1);
  }

  /** Number of VMs that would have to move for the rule to hold. @param rule index in `BalanceCluster.rules`. */
  breaches(rule: number): number {
    return this.#rules.breaches(rule);
  }

  scoreAfter(vm: number, target: number, below = Infinity): number {
    if (this.#isClosed[target] === 1) return Infinity;
    const hasRules = this.#rules.concerns(vm);
    const traffic = this.#traffic === undefined ? 0 : this.#traffic.atTarget(vm, target);
    const atLeast = this.#scoreWithout(vm) + traffic;
    if (!hasRules && traffic > 0 && atLeast >= below) return Infinity;
    const score = atLeast - (this.#points[target] ?? 0) + this.#pointsWith(vm, target, 1);
    // Without rules, only costs are added, so the other checks are not needed.
    if (!hasRules && (score >= below || this.#isHeldBack[vm] === 1)) return Infinity;
    if (!this.#hasRoom(vm, target) || !this.#hasUplink(vm, target)) return Infinity;
    const ruleChange = hasRules ? this.#rules.changeBy(vm, target) : 0;
    if (ruleChange === Infinity || (this.#isHeldBack[vm] === 1 && ruleChange >= 0)) return Infinity;
    if (this.#constraints.isForbidden(vm, target) || (ruleChange >= 0 && this.#constraints.isReturn(vm, target)))
      return Infinity;
    const isForComfort = traffic < this.#removedTraffic || this.#meanMemoryRatio !== Infinity;
    if (isForComfort && (ruleChange > 0 || (ruleChange === 0 && this.#wouldCrowd(vm, target)))) return Infinity;
    if (this.#isForTraffic(score, traffic - this.#removedTraffic) && this.#wouldFill(vm, target)) return Infinity;
    return score + ruleChange + this.#cost(vm, target);
  }

  /** The cost of a host by which every placement chooses, without that of the copy. `HostCosts` has the same terms. */
  placementCost(vm: number, target: number): number {
    const traffic = this.#traffic === undefined ? 0 : this.#traffic.atTarget(vm, target);
    const rules = this.#rules.concerns(vm) ? this.#rules.changeBy(vm, target) : 0;
    const load = this.#pointsWith(vm, target, 1) - (this.#points[target] ?? 0);
    return load + traffic + rules + this.#constraints.targetCostOf(vm, target) + this.fullnessWith(vm, target);
  }

  fullnessWith(vm: number, target: number): number {
    const cpuRatio = this.cpuRatioOf(target) + (this.#vmThreads[vm] ?? 0) / (this.#threads[target] ?? 1);
    return fullnessPoints(cpuRatio, this.#takenRatio(target, this.#vmMemory[vm] ?? 0));
  }

  #takenRatio(host: number, moreMiB: number): number {
    const leftMiB = Math.min(this.#capacityLeft[host] ?? 0, this.#freeLeft[host] ?? 0) - moreMiB;
    return 1 - leftMiB / Math.max(1, this.hosts[host]?.assignableMiB ?? 1);
  }

  /** True for a move that mainly saves traffic, or that can only make room for such a move. */
  #isForTraffic(scoreAfter: number, trafficChange: number): boolean {
    if (this.#traffic === undefined || !this.#keepsMemory || this.#rules.points() > 0) return false;
    const loadGain = this.score() - scoreAfter + trafficChange;
    return loadGain < Math.max(notableLoadGain, -trafficChange);
  }

  #wouldFill(vm: number, target: number, leaving = -1): boolean {
    const moreMiB = (this.#vmMemory[vm] ?? 0) - (leaving < 0 ? 0 : (this.#vmMemory[leaving] ?? 0));
    return moreMiB > 0 && this.#takenRatio(target, moreMiB) > comfortMemoryRatio;
  }

  #wouldCrowd(vm: number, target: number, leaving = -1): boolean {
    const threads = (this.#vmThreads[vm] ?? 0) - (leaving < 0 ? 0 : (this.#vmThreads[leaving] ?? 0));
    const cpuRatio = this.cpuRatioOf(target) + threads / (this.#threads[target] ?? 1);
    return threads > 0 && cpuRatio > Math.max(comfortCpuRatio, this.cpuRatioOf(this.hostOf(vm)));
  }

  /** Score without the VM's load, rules unchanged. Cached, because many targets are evaluated for each VM. */
  #scoreWithout(vm: number): number {
    if (this.#removedVm !== vm) {
      const source = this.hostOf(vm);
      this.#removedVm = vm;
      this.#removedTraffic = this.trafficPointsAt(vm, source);
      this.#removedScore =
        this.score() -
        (this.#points[source] ?? 0) +
        this.#pointsWith(vm, source, -1) -
        this.#cost(vm, source) -
        this.#removedTraffic;
    }
    return this.#removedScore;
  }

  /** Checks rules and room only for the result of the swap, not in between. */
  scoreAfterSwap(one: number, other: number): number {
    const source = this.hostOf(one);
    const target = this.hostOf(other);
    if (this.#isClosed[source] === 1 || this.#isClosed[target] === 1) return Infinity;
    if (this.#isHeldBack[one] === 1 || this.#isHeldBack[other] === 1) return Infinity;
    if (!this.#hasRoom(one, target, other) || !this.#hasUplink(one, target, other)) return Infinity;
    if (!this.#hasRoom(other, source, one) || !this.#hasUplink(other, source, one)) return Infinity;
    if (this.#constraints.isForbidden(one, target) || this.#constraints.isForbidden(other, source)) return Infinity;
    if (this.#constraints.isReturn(one, target) || this.#constraints.isReturn(other, source)) return Infinity;
    const costChange =
      this.#cost(one, target) - this.#cost(one, source) + this.#cost(other, source) - this.#cost(other, target);
    const ruleChange = this.#rulesAfterSwap(one, other);
    const trafficChange = this.#traffic?.afterSwap(one, other) ?? 0;
    const isForComfort = trafficChange < 0 || this.#meanMemoryRatio !== Infinity;
    if (
      isForComfort &&
      (ruleChange > 0 || this.#wouldCrowd(one, target, other) || this.#wouldCrowd(other, source, one))
    )
      return Infinity;
    const score =
      this.score() +
      ruleChange +
      trafficChange +
      costChange -
      ((this.#points[source] ?? 0) + (this.#points[target] ?? 0)) +
      this.#pointsWith(one, target, 1, other) +
      this.#pointsWith(other, source, 1, one);
    const fills =
      this.#isForTraffic(score, trafficChange) &&
      (this.#wouldFill(one, target, other) || this.#wouldFill(other, source, one));
    return fills ? Infinity : score;
  }

  /** Tries the swap and reverts it. @returns the change of the rule points; infinite if a must rule would be broken. */
  #rulesAfterSwap(one: number, other: number): number {
    const rules = this.#rules;
    if (!rules.concerns(one) && !rules.concerns(other)) return 0;
    const [source, target] = [this.hostOf(one), this.hostOf(other)];
    const [points, broken] = [rules.points(), rules.mustBreaches()];
    rules.place(one, target);
    rules.place(other, source);
    const change = rules.mustBreaches() > broken ? Infinity : rules.points() - points;
    rules.place(one, source);
    rules.place(other, target);
    return change;
  }

  /** Obstacle to a move in a few words; undefined: the move is possible, but may not be worth it. */
  obstacle(vm: number, target: number): string | undefined {
    if (this.#isClosed[target] === 1) return "unavailable";
    if (this.#lacksPages(vm, target)) return "short of huge pages";
    if (!this.#hasRoom(vm, target)) return "short of memory";
    if (!this.#hasUplink(vm, target)) return "short of uplink bandwidth";
    if (this.#rules.changeBy(vm, target) === Infinity) return "forbidden by another rule";
    if (this.#constraints.isForbidden(vm, target)) return "rejected by a check";
    return this.#constraints.isReturn(vm, target)
      ? "excluded, because the VM left it less than an hour ago"
      : undefined;
  }

  mendedBy(vm: number, target: number): readonly number[] {
    return this.#rules.mendedBy(vm, target);
  }

  moreBreaches(rule: number, vm: number, target: number): number {
    return this.#rules.moreBreaches(rule, vm, target);
  }

  /**
   * Upper bound. The target host never improves, so the whole gain comes from the source, traffic and rules. With many
   * hosts, the part of the traffic is an estimate.
   */
  mostGain(vm: number): number {
    const source = this.hostOf(vm);
    const byRules = this.#rules.concerns(vm) ? this.#rules.mostGain(vm) : 0;
    const traffic = hasManyHosts(this) ? (this.#traffic?.likelyGain(vm) ?? 0) : this.trafficPointsAt(vm, source);
    if (byRules === 0 && ((this.#points[source] === 0 && traffic === 0) || this.#isHeldBack[vm] === 1)) return 0;
    return byRules + traffic + (this.#points[source] ?? 0) - this.#pointsWith(vm, source, -1);
  }

  preference(host: number): number {
    if (this.#isClosed[host] === 1) return -Infinity;
    return -this.#lossOn(host) * lossWeight - this.cpuRatioOf(host) - this.memoryRatioOf(host);
  }

  place(vm: number, host: number): void {
    this.#removedVm = -1;
    this.#addLoad(vm, this.hostOf(vm), -1);
    this.#addLoad(vm, host, 1);
    this.#updatePoints(this.hostOf(vm));
    this.#updatePoints(host);
    this.#costs += this.#cost(vm, host) - this.#cost(vm, this.hostOf(vm));
    this.#traffic?.willMove(vm, host);
    this.#hosts[vm] = host;
    this.#rules.place(vm, host);
    // Calculates the sum again, so that rounding errors do not accumulate.
    this.#movesSinceSum += 1;
    if (this.#movesSinceSum * hostsPerMove < this.hostCount) return;
    this.#movesSinceSum = 0;
    this.#pressure = sumOf(this.#points);
  }

  cpuRatioOf(host: number): number {
    return (this.#usedThreads[host] ?? 0) / (this.#threads[host] ?? 1);
  }

  memoryRatioOf(host: number): number {
    return (this.#assignedMemory[host] ?? 0) / (this.#memory[host] ?? 1);
  }

  memoryDemandRatioOf(host: number): number {
    return (this.#usedMemory[host] ?? 0) / (this.#memory[host] ?? 1);
  }

  uplinkRatioOf(host: number): number | null {
    const uplink = this.#uplink[host] ?? Infinity;
    return uplink === Infinity ? null : Math.max(this.#sent[host] ?? 0, this.#received[host] ?? 0) / uplink;
  }

  freeMiBOf(host: number): number {
    return this.#freeLeft[host] ?? 0;
  }

  weightOf(host: number): number {
    return this.#weight[host] ?? 0;
  }

  /** @param leaving a VM that leaves the target at the same time; below 0: none. */
  #hasRoom(vm: number, target: number, leaving = -1): boolean {
    const reserves = this.#vmReserved[vm] ?? 0;
    if (reserves > 0) {
      const given = leaving < 0 ? 0 : (this.#vmReserved[leaving] ?? 0);
      if ((this.#unreserved[target] ?? 0) + given < reserves) return false;
    }
    if (this.#lacksPages(vm, target, leaving)) return false;
    const needs = this.#vmMemory[vm] ?? 0;
    const left = leaving < 0 ? 0 : (this.#vmMemory[leaving] ?? 0);
    const freed = leaving < 0 ? 0 : this.#memoryNeeded(leaving, target);
    return (
      (this.#capacityLeft[target] ?? 0) + left >= needs &&
      (this.#freeLeft[target] ?? 0) + freed >= this.#memoryNeeded(vm, target)
    );
  }

  #lacksPages(vm: number, target: number, leaving = -1): boolean {
    if (!this.#hasHugePages(vm)) return false;
    const released = leaving < 0 ? noClaims : this.#pagesOn(leaving, target);
    return this.#claims.lacking(this.#pagesOn(vm, target), released) !== undefined;
  }

  #hasHugePages(vm: number): boolean {
    return this.#vmCopied[vm] !== this.#vmMemory[vm];
  }

  #pagesOn(vm: number, host: number): readonly Claim[] {
    const [group, name] = [this.#cluster.vms[vm], this.hosts[host]?.name];
    if (group === undefined || name === undefined) return noClaims;
    return [group.vm, ...group.others].flatMap((member) => this.#cluster.pageClaimsOn(member, name));
  }

  #hasUplink(vm: number, target: number, leaving = -1): boolean {
    const most = (this.#uplink[target] ?? Infinity) * maxUplinkRatio;
    if (most === Infinity) return true;
    const less = leaving < 0 ? 0 : (this.#vmSends[leaving] ?? 0);
    const fewer = leaving < 0 ? 0 : (this.#vmReceives[leaving] ?? 0);
    const sent = (this.#sent[target] ?? 0) - less + (this.#vmSends[vm] ?? 0);
    const busier = Math.max(sent, (this.#received[target] ?? 0) - fewer + (this.#vmReceives[vm] ?? 0));
    return busier <= most || busier - (this.#traffic?.costs.localBps(vm, target, this.#hosts) ?? 0) <= most;
  }

  #cost(vm: number, host: number): number {
    return host === this.#origins[vm] ? 0 : this.#constraints.costOf(vm, host);
  }

  #addLoad(vm: number, host: number, sign: 1 | -1): void {
    if (this.#hasHugePages(vm)) this.#claims[sign === 1 ? "take" : "release"](this.#pagesOn(vm, host));
    add(this.#usedThreads, host, sign * (this.#vmThreads[vm] ?? 0));
    add(this.#bursts, host, sign * (this.#vmBursts[vm] ?? 0));
    add(this.#usedMemory, host, sign * (this.#vmDemand[vm] ?? 0));
    add(this.#assignedMemory, host, sign * (this.#vmMemory[vm] ?? 0));
    add(this.#capacityLeft, host, -sign * (this.#vmMemory[vm] ?? 0));
    add(this.#freeLeft, host, -sign * this.#memoryNeeded(vm, host));
    add(this.#unreserved, host, -sign * (this.#vmReserved[vm] ?? 0));
    add(this.#sent, host, sign * (this.#vmSends[vm] ?? 0));
    add(this.#received, host, sign * (this.#vmReceives[vm] ?? 0));
    add(this.#weight, host, sign * (this.#vmWeight[vm] ?? 0));
  }

  #updatePoints(host: number): void {
    const points = this.weightOf(host) * this.#lossOn(host);
    this.#pressure += points - (this.#points[host] ?? 0);
    this.#points[host] = points;
  }

  #pointsWith(vm: number, host: number, sign: 1 | -1, leaving = -1): number {
    let threads = (this.#usedThreads[host] ?? 0) + sign * (this.#vmThreads[vm] ?? 0);
    let bursts = (this.#bursts[host] ?? 0) + sign * (this.#vmBursts[vm] ?? 0);
    let memory = (this.#usedMemory[host] ?? 0) + sign * (this.#vmDemand[vm] ?? 0);
    let weight = this.weightOf(host) + sign * (this.#vmWeight[vm] ?? 0);
    if (leaving >= 0) {
      threads -= this.#vmThreads[leaving] ?? 0;
      bursts -= this.#vmBursts[leaving] ?? 0;
      memory -= this.#vmDemand[leaving] ?? 0;
      weight -= this.#vmWeight[leaving] ?? 0;
    }
    const capacity = this.#threads[host] ?? 1;
    return weight * this.#lossOf(threads / capacity, memory / (this.#memory[host] ?? 1), bursts / capacity);
  }

  #lossOn(host: number): number {
    return this.#lossOf(this.cpuRatioOf(host), this.memoryDemandRatioOf(host), this.burstRatioOf(host));
  }

  #lossOf(cpuRatio: number, memoryRatio: number, burstRatio: number): number {
    return this.#risk.lossOf(cpuRatio, memoryRatio, burstRatio) + unevenPoints(memoryRatio, this.#meanMemoryRatio);
  }

  /** On its original host, a VM needs only the memory that it has used. Other hosts need room for all of its memory. */
  #memoryNeeded(vm: number, host: number): number {
    return (host === this.#origins[vm] ? this.#vmFrees[vm] : this.#vmMemory[vm]) ?? 0;
  }
}

/** No VM moves to a busier host above this load only for shorter paths or even memory. */
const comfortCpuRatio = 0.85;
/** A relief of this many points justifies taking the last memory of a host. It is the minimum gain of level 4. */
const notableLoadGain = 15;
/**
 * Weight of lost points against free capacity. It is so high that free capacity only decides between hosts with equal
 * loss.
 */
const lossWeight = 1_000;

/** The sum of all hosts is calculated again after one move per this many hosts. */
const hostsPerMove = 32;

function sumOf(values: Float64Array): number {
  let sum = 0;
  for (let index = 0; index < values.length; index += 1) sum += values[index] ?? 0;
  return sum;
}
