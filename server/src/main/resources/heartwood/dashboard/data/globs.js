// Builds patterns for MATCH.

/** A glob pattern for exactly these bytes. */
export const literal = bytes => bytes.replace(/[*?[\\]/g, '\\$&');

/** A glob pattern for all names that contain these bytes. */
export const containing = bytes => `*${literal(bytes)}*`;
