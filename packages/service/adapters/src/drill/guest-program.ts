/**
 * The whole guest of a drill: a Multiboot kernel (Multiboot Specification 0.6.96) that QEMU loads without a disk.
 *
 * It fills each page with a chain of random numbers, and keeps the sum of their first numbers in a register. So it finds
 * damaged pages, and pages whose last write was lost. For each byte on its serial port, it repeats the byte, verifies all
 * pages, and answers Y or N. Without a question, it ends itself after a quarter of an hour.
 *
 * Registers: ebx is the next random number, ebp the sum, and esi the next page to rewrite.
 */
import type { DrillGuest } from "@trunkline/model";
import { assemble } from "./machine-code.ts";
import type { Piece } from "./machine-code.ts";

const mebibyte = 2 ** 20;
const loadAddress = mebibyte;
const stackTop = loadAddress + 0x1_0000;
/** Address of the number of timer ticks until the guest ends. */
const ticksLeft = stackTop;
const firstPage = 2 * mebibyte;
/** The firmware keeps its tables at the end of the memory. */
const reservedMiB = 4;
/** The firmware leaves the timer at 18.2 ticks a second. */
const lifeTicks = Math.round(18.2 * 15 * 60);
const wordsPerPage = 1_024;
const multibootMagic = 0x1b_ad_b0_02;
const hasLoadAddresses = 1 << 16;

type Line = readonly Piece[];

const at = (label: string): Line => [{ label }];
const to = (distanceTo: string): Piece => ({ distanceTo });
const of = (addressOf: string): Piece => ({ addressOf });

const header: readonly Line[] = [
  [multibootMagic, hasLoadAddresses, -(multibootMagic + hasLoadAddresses)],
  [loadAddress, loadAddress, 0, 0, of("start")],
];

/** The timer arrives at vector 8, and a spurious interrupt at vector 15. Both use the handler after the header. */
const tables: readonly Line[] = [
  ["50 b0 20 e6 20 58 cf 90"], // push eax; mov al, 0x20; out 0x20, al; pop eax; iret; nop
  at("segments"),
  [0, 0, "ff ff 00 00 00 9b cf 00", "ff ff 00 00 00 93 cf 00"], // none, flat code, flat data
  at("gates"),
  Array.from({ length: 16 }, () => "20 00 08 00 00 8e 10 00"), // interrupt gate to 8:0x100020
  at("segment table"),
  ["17 00", of("segments")],
  at("gate table"),
  ["7f 00", of("gates")],
  at("no table"),
  ["00 00", 0],
];

/** The linear congruential generator of Press et al., Numerical Recipes in C, 7.1. */
const nextNumber: Line = ["69 c0", 1_664_525, "05", 1_013_904_223]; // imul eax, eax, …; add eax, …

const start = (endPage: number): readonly Line[] => [
  at("start"),
  ["bc", stackTop, "fc"], // mov esp, stackTop; cld
  ["0f 01 15", of("segment table"), "0f 01 1d", of("gate table")], // lgdt; lidt
  ["ea", of("own segment"), "08 00"], // jmp 8:own segment
  at("own segment"),
  ["b0 fe e6 21 b0 ff e6 a1"], // masks all interrupts except the timer
  ["31 ed 31 db bf", firstPage, "89 fe"], // xor ebp, ebp; xor ebx, ebx; mov edi, firstPage; mov esi, edi
  at("first fill"),
  ["c7 07", 0, "e8", to("fill")], // mov [edi], 0; call fill
  ["81 ff", endPage, "0f 82", to("first fill")], // cmp edi, endPage; jb
  at("live on"),
  ["c7 05", ticksLeft, lifeTicks], // mov [ticksLeft], lifeTicks
  at("idle"),
  ["fb f4 fa"], // sti; hlt; cli
  ["ff 0d", ticksLeft, "0f 84", to("end")], // dec [ticksLeft]; jz
];

const rewrite = (endPage: number): readonly Line[] => [
  ["ba", 16], // mov edx, 16: about 1 MiB a second
  at("rewrite"),
  ["89 f7 e8", to("fill"), "89 fe"], // mov edi, esi; call fill; mov esi, edi
  ["81 fe", endPage, "0f 82", to("rewritten")], // cmp esi, endPage; jb
  ["be", firstPage], // mov esi, firstPage
  at("rewritten"),
  ["4a 0f 85", to("rewrite")], // dec edx; jnz
];

const answer = (endPage: number): readonly Line[] => [
  ["66 ba fd 03 ec a8 01 0f 84", to("idle")], // mov dx, 0x3fd; in al, dx; test al, 1; jz: no byte has arrived
  ["66 ba f8 03 ec ee"], // mov dx, 0x3f8; in al, dx; out dx, al
  ["31 d2 bf", firstPage], // xor edx, edx; mov edi, firstPage
  at("verify page"),
  ["8b 07 01 c2 b9", wordsPerPage], // mov eax, [edi]; add edx, eax; mov ecx, wordsPerPage
  at("verify word"),
  ["af 0f 85", to("damaged")], // scasd; jne
  nextNumber,
  ["49 0f 85", to("verify word")], // dec ecx; jnz
  ["81 ff", endPage, "0f 82", to("verify page")], // cmp edi, endPage; jb
  ["b0 59 39 ea 0f 84", to("say")], // mov al, 'Y'; cmp edx, ebp; je
  at("damaged"),
  ["b0 4e"], // mov al, 'N'
  at("say"),
  ["66 ba f8 03 ee e9", to("live on")], // mov dx, 0x3f8; out dx, al; jmp
];

/** Fills the page at edi, and leaves edi at the next one. */
const fill: readonly Line[] = [
  at("fill"),
  ["2b 2f 89 d8 01 c5 b9", wordsPerPage], // sub ebp, [edi]; mov eax, ebx; add ebp, eax; mov ecx, wordsPerPage
  at("fill word"),
  ["ab"], // stosd
  nextNumber,
  ["49 0f 85", to("fill word")], // dec ecx; jnz
  ["89 c3 c3"], // mov ebx, eax; ret
];

/** An interrupt without a table resets the machine, which libvirt then ends. */
const end: readonly Line[] = [at("end"), ["0f 01 1d", of("no table"), "cc"]]; // lidt; int3

/** An emulated guest rewrites nothing, because QEMU can lose its writes during a migration. */
export function guestProgram({ memoryMiB, accelerator }: DrillGuest): Uint8Array {
  const endPage = (memoryMiB - reservedMiB) * mebibyte;
  const writes = accelerator === "kvm" ? rewrite(endPage) : [];
  return assemble([header, tables, start(endPage), writes, answer(endPage), fill, end].flat(2), loadAddress);
}
