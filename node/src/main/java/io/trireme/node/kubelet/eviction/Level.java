package io.trireme.node.kubelet.eviction;

import io.trireme.api.quantity.Quantity;

/** An amount of a resource: a quantity such as {@code 100Mi}, or a percentage of the capacity. */
public record Level(long amount, double percent) {
    static final Level ZERO = new Level(0, 0);

    static Level parse(String text) {
        if (text.matches("[0-9]+(\\.[0-9]+)?%")) {
            double percent = Double.parseDouble(text.substring(0, text.length() - 1));
            if (percent <= 100) {
                return new Level(0, percent);
            }
        }
        String problem =
                "\""
                        + text
                        + "\" is neither a quantity such as 500Mi nor a percentage from 0% to 100%";
        Quantity quantity;
        try {
            quantity = Quantity.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(problem, e);
        }
        if (quantity.signum() < 0) {
            throw new IllegalArgumentException(problem);
        }
        return new Level(quantity.value(), 0);
    }

    long of(long capacity) {
        return amount + (long) (capacity * percent / 100);
    }
}
