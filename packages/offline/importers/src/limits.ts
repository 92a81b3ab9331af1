export const limits = {
  /** Files for planning. An RVTools export of 10,000 VMs has 20 MiB, and 150 MiB when it is unpacked. */
  importBytes: 128 * 1024 ** 2,
  unpackedBytes: 1024 ** 3,
  /** Size of an imported YAML file. Reading it takes a few seconds. The largest public topology has 300 KB. */
  importYamlCharacters: 2 * 1024 * 1024,
  /** Interfaces in one switch configuration: a large chassis with an SVI for each VLAN has a quarter of this. */
  configInterfaces: 20_000,
  /** Interfaces in all configurations of one import: 2,000 switches with 100 each. */
  importedInterfaces: 200_000,
  /** Cables between two interfaces that are joined by patch panels. Two racks and a meet-me room need about six. */
  patchedCables: 32,
  /** Maximum number of files in an archive. RVTools writes 27. */
  importFiles: 10_000,
  /** Maximum memory for the columns that are read from all files. */
  tableBytes: 384 * 1024 ** 2,
  /** Maximum rows of one kind of table in all files. Planning takes some KiB of memory for each VM. */
  tableRows: 200_000,
  /** Maximum length of a row of CSV, or of a value in a workbook. Excel allows 32,767 characters in a cell. */
  rowChars: 1024 ** 2,
  /** Maximum number of values in a JSON list, which is parsed as a whole. A VM has about 25. */
  listValues: 4_000_000,
  /** Largest text that is decoded as a whole. Larger ones must be in UTF-8 or UTF-16. */
  wholeTextBytes: 16 * 1024 ** 2,
  /** Maximum number of rows that notes name for each kind of omission. */
  notedRows: 20,
  /** Largest sheet of spreadsheet programs. */
  sheetRows: 1_048_576,
  sheetColumns: 16_384,
  rowsAboveHeader: 50,
  memoryMiB: 2 ** 27,
  speedMHz: 100_000_000,
  vcpus: 4_096,
} as const;
