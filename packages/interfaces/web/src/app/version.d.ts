/** Version of Trunkline, set by vite.config.ts. */

declare const trunklineVersion: string;
