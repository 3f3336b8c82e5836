package consul.launcher.common.http;

/// A response whose body has been read.
public record HttpResponse(int status, String body) {}
