using System.Globalization;

namespace KafkaCompatBroker.Metadata.Image;

/// <summary>
/// Says that the metadata log was continued from a copy, whose original may have gone on. A broker that kept running shows that it follows
/// this log, and not the original, by sending the id in its heartbeats. Offsets and epochs cannot show that: both logs may use the same.
/// </summary>
/// <param name="LastOffset">Registrations up to this offset are from the copy.</param>
/// <param name="Id">A random number other than 0.</param>
public sealed record CopiedLogNote(long LastOffset, long Id)
{
    public const string Name = "copied.log";

    public static CopiedLogNote? Of(MetadataImage image) => OwnNotes.Of(image).GetValueOrDefault(Name)?.Split(' ') is [var one, var two]
        && long.TryParse(one, CultureInfo.InvariantCulture, out long last) && long.TryParse(two, CultureInfo.InvariantCulture, out long id)
            ? new(last, id) : null;

    public override string ToString() => FormattableString.Invariant($"{LastOffset} {Id}");
}
