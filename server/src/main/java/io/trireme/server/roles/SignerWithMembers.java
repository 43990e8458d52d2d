package io.trireme.server.roles;

import io.trireme.config.HostPort;
import io.trireme.controllers.certificates.CertificateSigner;
import io.trireme.controllers.certificates.CertificateTerms;
import io.trireme.store.Members;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * A signer that counts the store's members among the API servers. A server that is down is not an
 * endpoint, and its certificate is only on its own machine, yet no node may get one for its
 * address.
 */
record SignerWithMembers(CertificateSigner signer, Supplier<List<Members.Member>> members)
        implements CertificateSigner {
    @Override
    public Set<String> apiServerHosts() {
        var hosts = new TreeSet<>(signer.apiServerHosts());
        for (Members.Member member : members.get()) {
            HostPort.parse(member.address()).map(HostPort::host).ifPresent(hosts::add);
        }
        return hosts;
    }

    @Override
    public Instant validUntil() {
        return signer.validUntil();
    }

    @Override
    public String sign(byte[] request, CertificateTerms terms) {
        return signer.sign(request, terms);
    }
}
