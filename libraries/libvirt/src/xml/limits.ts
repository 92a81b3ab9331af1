/** Limits of the XML reader. libvirt's largest documents are capabilities of large hosts, well below 1 MiB. */

export const MAX_XML_CHARACTERS = 4 * 1024 * 1024;

/** Domain XML has about 10 levels. Metadata of applications may have more. */
export const MAX_XML_DEPTH = 64;

export const MAX_XML_NODES = 200_000;
