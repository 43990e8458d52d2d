package io.trireme.config.store;

import io.trireme.store.Members;
import io.trireme.store.MembershipOutcome;

import java.util.List;

/** A membership that a test lists and never changes. */
public record FixedMembers(List<Member> all) implements Members {
    @Override
    public MembershipOutcome add(Candidate candidate) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MembershipOutcome promote(String id) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MembershipOutcome update(String id, String address) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MembershipOutcome remove(String id) {
        throw new UnsupportedOperationException();
    }
}
