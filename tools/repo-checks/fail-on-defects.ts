/**
 * Fails the run on two warnings: a defect that `tryRead` has logged, even if its caller ignores the rejection, and a
 * source address of no card or guest in a lab.
 */
if (!process.listeners("warning").some(({ name }) => name === failOnDefect.name)) process.on("warning", failOnDefect);

function failOnDefect(warning: Error): void {
  if (["TypeError", "RangeError", "ReferenceError", "ForeignSender"].includes(warning.name)) throw warning;
}
