package io.trireme.node.kubelet.image;

import io.trireme.node.kubelet.stats.FsStats;

import java.time.Duration;

/**
 * The limits of image garbage collection.
 *
 * @param highPercent the usage of the image file system at which it starts; 100 for never
 * @param lowPercent the usage at which it stops
 * @param minimumAge an image that is younger is never removed
 * @param maximumAge an image that was unused for this long is always removed; zero for never
 */
public record ImageGcConfig(
        int highPercent, int lowPercent, Duration minimumAge, Duration maximumAge) {
    public ImageGcConfig {
        if (lowPercent < 0 || lowPercent >= highPercent || highPercent > 100) {
            throw new IllegalArgumentException(
                    "--image-gc-low-threshold (%d) must be below --image-gc-high-threshold (%d), and both from 0 to 100"
                            .formatted(lowPercent, highPercent));
        }
        if (maximumAge.isPositive() && maximumAge.compareTo(minimumAge) <= 0) {
            throw new IllegalArgumentException(
                    "--image-maximum-gc-age must be 0 or longer than --minimum-image-ttl-duration");
        }
    }

    /** The bytes to free on the image file system. */
    long excessBytes(FsStats fs) {
        double capacity = fs.capacityBytes();
        boolean full =
                highPercent < 100 && fs.availableBytes() <= capacity * (100 - highPercent) / 100;
        return full ? (long) (capacity * (100 - lowPercent) / 100) - fs.availableBytes() : 0;
    }
}
