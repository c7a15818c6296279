using System.Security.Cryptography;
using KafkaCompatBroker.Buckets;

namespace KafkaCompatBroker.S3;

/// <summary>
/// The ETag of an upload is the MD5 of what the store has received, on nearly every store. It is something else with KMS encryption and in
/// directory buckets, so one that differs proves no damage.
/// </summary>
internal static class EntityTags
{
    public static bool Confirms(string? tag, byte[]? md5, string suffix = "") =>
        md5 is not null && string.Equals(tag?.Trim('"'), Convert.ToHexString(md5) + suffix, StringComparison.OrdinalIgnoreCase);

    /// <summary>The tag of a completed multipart upload is the MD5 of the MD5s of its parts, and their number.</summary>
    public static bool ConfirmsParts(string? tag, List<byte[]?> parts)
    {
        using IncrementalHash? md5 = Md5Hash.TryCreate();
        foreach (byte[]? part in parts) md5?.AppendData(part ?? []);
        return Confirms(tag, md5?.GetCurrentHash(), FormattableString.Invariant($"-{parts.Count}"));
    }
}
