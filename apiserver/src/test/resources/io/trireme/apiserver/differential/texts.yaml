# Strings for a custom resource, which the generator damages character by character.
# A format is checked by the schema. For a rule, a string that passes "if" is rejected with the message "show", which reveals how it was parsed.
formats:
  uri: &urls ["https://user:pw@example.org:80/a%20b/c?x=1&y=%41+b#f", "https://[2001:db8::1]:443/", "https://[fe80::1%25en0]", "mailto:a@example.org", /a/b, //a/b, "a://ä.org/ä", "*"]
  email: [a.b@example.org, "A B <a@example.org>", '"a b"@example.org', "a@[192.0.2.1]", "a@b (c)", '"A, B" <a@b>', "g: a@b;"]
  hostname: [a-b.example.org, a, ä.example.org, a1.b2]
  ipv4: &addresses [192.0.2.1, "::ffff:192.0.2.1", "2001:db8::1", "1:2:3:4:5:6:7:8", "::", "fe80::1%a"]
  ipv6: *addresses
  cidr: &ranges [192.0.2.0/24, 192.0.2.1/8, "2001:db8::/32", "::ffff:192.0.2.0/120"]
  mac: ["00:11:22:33:44:55", 00-11-22-33-44-55-66-77, 0011.2233.4455, "001122334455"]
  uuid: &uuids [6ba7b810-9dad-41d1-80b4-00c04fd430c8, 6ba7b8109dad51d180b400c04fd430c8]
  uuid4: *uuids
  bsonobjectid: [507f1f77bcf86cd799439011]
  isbn: [0-321-75104-3, 978-0321751041, 080442957X]
  creditcard: [4111-1111-1111-1111]
  ssn: [111-22-3333]
  hexcolor: ["#fff", A0B1C2]
  rgbcolor: ["rgb(0, 10,255)"]
  byte: [YWJj, YQ==, YWI=]
  date: ["2020-02-29"]
  date-time: ["2020-02-29T10:20:30Z", "2020-02-29t10:20:30.123+01:00"]
  duration: [1h30m, 1.5s, 2 days, 3w, "0"]
  k8s-short-name: [a-b]
  k8s-long-name: [a-b.c]
rules:
  urlScheme: {texts: *urls, if: isURL(self), show: url(self).getScheme()}
  urlHost: {texts: *urls, if: isURL(self), show: url(self).getHost()}
  urlHostname: {texts: *urls, if: isURL(self), show: url(self).getHostname()}
  urlPort: {texts: *urls, if: isURL(self), show: url(self).getPort()}
  urlPath: {texts: *urls, if: isURL(self), show: url(self).getEscapedPath()}
  urlQuery: {texts: *urls, if: isURL(self), show: "'y' in url(self).getQuery() ? url(self).getQuery()['y'][0] : 'none'"}
  ip: {texts: *addresses, if: isIP(self), show: string(ip(self))}
  range: {texts: *ranges, if: isCIDR(self), show: string(cidr(self).masked())}
  quantity: {texts: [1.5Gi, 100m, "-1e3", "+.5k"], if: isQuantity(self), show: string(sign(quantity(self)))}
  semver: {texts: [1.2.3-a.1+b, v01.2], if: isSemver(self), show: string(semver(self).minor())}
  namedUri: {texts: *urls, if: format.uri().validate(self).hasValue(), show: "'not a URI'"}
  namedTime: {texts: ["2020-02-29T10:20:30Z"], if: format.datetime().validate(self).hasValue(), show: "'not a time'"}
alphabet: "aZ019:/?#[]@%.-_+ \"<>(),;\\^{|=ä"
