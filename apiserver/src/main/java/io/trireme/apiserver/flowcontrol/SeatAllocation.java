package io.trireme.apiserver.flowcontrol;

import java.util.List;
import java.util.function.IntUnaryOperator;

/** Divides a server's seats among its priority levels. Pure. */
final class SeatAllocation {
    private SeatAllocation() {}

    /**
     * The seats of a level, by the formulas of the PriorityLevelConfiguration API.
     *
     * @param lower the seats that it keeps when it lends
     * @param upper the seats that it may reach by borrowing
     */
    record Bounds(int lower, int nominal, int upper) {}

    static List<Bounds> bounds(int serverSeats, List<LevelConfig> levels) {
        long shares = Math.max(1, levels.stream().mapToLong(LevelConfig::shares).sum());
        return levels.stream().map(level -> bounds(serverSeats, shares, level)).toList();
    }

    private static Bounds bounds(int serverSeats, long totalShares, LevelConfig level) {
        long nominal = Math.ceilDiv(serverSeats * level.shares(), totalShares);
        long borrowable =
                level.borrowingLimitPercent().isPresent()
                        ? percent(nominal, level.borrowingLimitPercent().getAsLong())
                        : serverSeats;
        return new Bounds(
                (int) (nominal - percent(nominal, level.lendablePercent())),
                (int) nominal,
                (int) Math.min(serverSeats, nominal + (level.exempt() ? 0 : borrowable)));
    }

    private static long percent(long seats, long percent) {
        return (seats * percent + 50) / 100;
    }

    /**
     * The current limit of each level. A level lends only seats that it does not want, and only as
     * many as others want. The limits add up to the nominal seats.
     *
     * @param wanted the seats that each level would like to have
     */
    static int[] limits(List<Bounds> levels, int[] wanted) {
        int[] limits = new int[levels.size()];
        int spare = 0;
        for (int i = 0; i < limits.length; i++) {
            var level = levels.get(i);
            limits[i] = Math.clamp(wanted[i], level.lower(), level.nominal());
            spare += level.nominal() - limits[i];
        }
        int unborrowed = raise(limits, spare, i -> Math.min(wanted[i], levels.get(i).upper()));
        raise(limits, unborrowed, i -> levels.get(i).nominal());
        return limits;
    }

    /** Hands out seats in equal parts, each limit up to its ceiling. Returns the seats left. */
    private static int raise(int[] limits, int seats, IntUnaryOperator ceiling) {
        int left = seats;
        int before;
        do {
            before = left;
            int step = Math.max(1, left / limits.length);
            for (int i = 0; i < limits.length; i++) {
                int added =
                        Math.clamp(
                                ceiling.applyAsInt(i) - (long) limits[i], 0, Math.min(step, left));
                limits[i] += added;
                left -= added;
            }
        } while (left < before);
        return left;
    }
}
