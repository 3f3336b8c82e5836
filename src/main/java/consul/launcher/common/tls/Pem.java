package consul.launcher.common.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads certificates and private keys from PEM files as Consul does: one file may hold both, and other text.
public final class Pem {

    /// Four times the size of a bundle of all public CAs. Keeps a wrong path from filling the launcher's small heap.
    private static final int LARGEST = 2 << 20;

    static final String BEGIN_IN_BASE64 = "LS0tLS1";

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 4;
    private static final byte[] VERSION = {2, 1, 0};

    private Pem() {}

    /// The files in a directory of certificates and below it, or the path itself if it is a file.
    public static List<Path> filesIn(Path directory) throws TlsException {
        try (Stream<Path> entries = Files.walk(directory.toRealPath())) {
            return entries.filter(Files::isRegularFile).toList();
        } catch (IOException | UncheckedIOException e) {
            throw new TlsException("can't read certificates from " + directory, e);
        }
    }

    /// The certificates of a file, in their order. Damaged ones are skipped.
    ///
    /// @throws TlsException if there is none
    public static List<X509Certificate> certificates(Path file) throws TlsException {
        return certificates(read(file, "certificates"), file.toString());
    }

    /// @param source the text's file or variable, for messages
    public static List<X509Certificate> certificates(String text, String source) throws TlsException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (PemBlock block : PemBlock.allOf(text)) {
            if (!block.isCommentedOut()) {
                certificates.addAll(decode(block));
            }
        }
        if (certificates.isEmpty()) {
            throw new TlsException(source + " holds no certificate: " + whyNo("CERTIFICATE", text));
        }
        return certificates;
    }

    /// Empty for a block that is no certificate.
    private static List<X509Certificate> decode(PemBlock block) {
        try {
            var in = new ByteArrayInputStream(block.bytes());
            return CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (GeneralSecurityException | RuntimeException | StackOverflowError e) {
            // The JDK's parser sets no limit to the depth of nested elements.
            return List.of();
        }
    }

    /// The first private key of a file that has no password.
    ///
    /// @param publicKey the key's other half, from its certificate
    /// @throws TlsException if there is no such key
    static PrivateKey privateKey(Path file, PublicKey publicKey) throws TlsException {
        return privateKey(read(file, "a private key"), file.toString(), publicKey);
    }

    /// @param source the text's file or variable, for messages
    static PrivateKey privateKey(String text, String source, PublicKey publicKey) throws TlsException {
        List<PemBlock> keys =
                PemBlock.allOf(text).stream().filter(PemBlock::isKey).toList();
        if (keys.isEmpty() || keys.getFirst().body().contains("\\n")) {
            throw new TlsException(source + " holds no private key: " + whyNo("PRIVATE KEY", text));
        }
        Optional<PemBlock> key =
                keys.stream().filter(block -> !block.isEncrypted()).findFirst();
        if (key.isEmpty()) {
            throw new TlsException("the key in " + source + " has a password, which 'openssl pkey' removes");
        }
        try {
            return decodeKey(key.get().bytes(), publicKey);
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new TlsException(
                    "the key in " + source + " is damaged, or is another certificate's: this one needs an "
                            + publicKey.getAlgorithm() + " key");
        }
    }

    /// Tries PKCS#8, then the older PKCS#1 and SEC 1, which `consul tls cert create` writes. Like Consul, it doesn't
    /// rely on the block's label.
    private static PrivateKey decodeKey(byte[] der, PublicKey publicKey) throws GeneralSecurityException {
        KeyFactory factory = KeyFactory.getInstance(publicKey.getAlgorithm());
        try {
            return factory.generatePrivate(new PKCS8EncodedKeySpec(der));
        } catch (GeneralSecurityException e) {
            return factory.generatePrivate(new PKCS8EncodedKeySpec(pkcs8(der, publicKey.getEncoded())));
        }
    }

    /// Whether the public key verifies what the private one signs.
    static boolean isPair(PrivateKey key, PublicKey publicKey) {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(publicKey.getEncoded());
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(publicKey.getEncoded());
            return signature.verify(signed);
        } catch (GeneralSecurityException | RuntimeException e) {
            return false;
        }
    }

    private static String read(Path file, String what) throws TlsException {
        if (file.toString().contains("-----BEGIN")) {
            throw new TlsException("PEM text is given in the place of a file's path");
        }
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(LARGEST + 1);
        } catch (IOException e) {
            throw new TlsException("can't read " + what + " from " + file, e);
        }
        if (bytes.length > LARGEST) {
            throw new TlsException(file + " is larger than 2 MiB");
        }
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /// Why a text has no usable block with this label. Quotes nothing of it.
    private static String whyNo(String label, String text) {
        if (text.isBlank()) {
            return "it is empty";
        }
        if (text.contains("-----\\")) {
            return "its line breaks are written as \\n";
        }
        if (text.contains("-\0-\0-\0")) {
            return "it is saved as UTF-16, not as UTF-8";
        }
        if (text.startsWith(BEGIN_IN_BASE64)) {
            return "the whole file is encoded in base64";
        }
        if (text.contains(label + "-----")) {
            return "it is cut off or damaged";
        }
        if (text.contains("PRIVATE KEY-----")) {
            return "it has a private key";
        }
        if (text.contains("CERTIFICATE-----")) {
            return "it has a certificate";
        }
        return "it has no line BEGIN " + label + (text.charAt(0) == SEQUENCE ? ", and may be in the format DER" : "");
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
