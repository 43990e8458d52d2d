let offset = 0;
let lastSkew = Date.now() - performance.now();

/**
 * The page's clock, in milliseconds. It never goes back, and unlike performance.now() it includes
 * the time for which the computer was suspended, so that data from before is seen to be old.
 */
export function pageTime() {
    const monotonic = performance.now();
    const skew = Date.now() - monotonic;
    if (skew - lastSkew > 1000) {
        offset += skew - lastSkew;
    }
    lastSkew = skew;
    return monotonic + offset;
}
