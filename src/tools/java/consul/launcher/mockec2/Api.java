package consul.launcher.mockec2;

/// The services that are played, told apart by path.
public enum Api {
    /// `PUT /latest/api/token`
    TOKEN,
    /// Everything else below `/latest`.
    IMDS,
    /// `/ecs/TASK/task` for `ECS_CONTAINER_METADATA_URI_V4`
    ECS,
    /// The EC2 API, `/`.
    EC2,
    /// The Auto Scaling API, `/` too: the signature names the service.
    AUTOSCALING,
    /// S3, which the signature names too.
    S3;

    static Api of(String path, String authorization) {
        if (path.equals("/latest/api/token")) {
            return TOKEN;
        }
        if (path.startsWith("/latest/")) {
            return IMDS;
        }
        if (path.startsWith("/ecs/")) {
            return ECS;
        }
        if (authorization.contains("/s3/aws4_request")) {
            return S3;
        }
        return AutoScalingGroup.isAsked(authorization) ? AUTOSCALING : EC2;
    }
}
