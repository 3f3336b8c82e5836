package consul.launcher.consul;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads private keys from PEM files: PKCS#8 (`PRIVATE KEY`), as the JDK does, and the older PKCS#1 (`RSA PRIVATE KEY`)
/// and SEC 1 (`EC PRIVATE KEY`), which `consul tls cert create` writes.
final class Pem {

    private static final Pattern KEY =
            Pattern.compile("-----BEGIN ((?:RSA |EC )?PRIVATE KEY)-----([^-]+)-----END \\1-----");

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 4;
    private static final byte[] VERSION = {2, 1, 0};

    private Pem() {}

    /// @param publicKey the key's other half, from its certificate
    /// @throws TlsException if there is no such key, or it has a password
    static PrivateKey privateKey(Path file, PublicKey publicKey) throws TlsException {
        try {
            Matcher key = KEY.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
            if (!key.find()) {
                throw new TlsException(file + " holds no private key without a password");
            }
            byte[] der = Base64.getMimeDecoder().decode(key.group(2));
            if (!key.group(1).equals("PRIVATE KEY")) {
                der = pkcs8(der, publicKey.getEncoded());
            }
            return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(der));
        } catch (TlsException e) {
            throw e;
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            // RuntimeException: the key is cut off, or not of its certificate's kind.
            throw new TlsException("can't read a private key from " + file, e);
        }
    }

    /// Wraps a key of an older format in PKCS#8 (RFC 5208, section 5): a version, the algorithm, and the key as it is.
    private static byte[] pkcs8(byte[] key, byte[] publicKey) {
        return element(SEQUENCE, VERSION, algorithm(publicKey), element(OCTET_STRING, key));
    }

    /// The algorithm of an encoded public key, which is the first element of its sequence.
    private static byte[] algorithm(byte[] publicKey) {
        // An element starts with a type byte and a length byte. With its top bit set, that counts more length bytes.
        int start = 2;
        if ((publicKey[1] & 0x80) != 0) {
            start += publicKey[1] & 0x7f;
        }
        int length = 2 + publicKey[start + 1];
        return Arrays.copyOfRange(publicKey, start, start + length);
    }

    /// A DER element, with its length in as few bytes as possible.
    private static byte[] element(int type, byte[]... contents) {
        int length = Arrays.stream(contents).mapToInt(content -> content.length).sum();
        ByteBuffer element = ByteBuffer.allocate(length + 4).put((byte) type);
        if (length > 0xff) {
            element.put((byte) 0x82).putShort((short) length);
        } else if (length > 0x7f) {
            element.put((byte) 0x81).put((byte) length);
        } else {
            element.put((byte) length);
        }
        for (byte[] content : contents) {
            element.put(content);
        }
        return Arrays.copyOf(element.array(), element.position());
    }
}
