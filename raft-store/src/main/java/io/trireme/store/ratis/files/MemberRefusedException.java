package io.trireme.store.ratis.files;

/**
 * The group does not count on this member's data folder: its data were lost, or another folder took
 * its place. The process should end.
 */
public final class MemberRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean dataLost;

    public MemberRefusedException(String message) {
        this(message, false);
    }

    public MemberRefusedException(String message, boolean dataLost) {
        super(message);
        this.dataLost = dataLost;
    }

    /**
     * Whether it is still a member but started with an empty directory, so it has served nothing.
     */
    public boolean isDataLost() {
        return dataLost;
    }
}
