using KafkaCompatBroker.Protocol.Types;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>
/// What has become of the topics of a mirror. One that the source has deleted, or created again, is only among the copies, because the
/// source's ACLs no longer describe its records.
/// </summary>
/// <param name="Promoted">They are writable here.</param>
/// <param name="Live">The source lists them.</param>
/// <param name="Hidden">The user may not describe them at the source, so they may have been locked or deleted.</param>
/// <param name="Copies">All that are not promoted.</param>
internal sealed record SourceTopics(string[] Promoted, string[] Live, string[] Hidden, string[] Copies)
{
    /// <summary>Call it after the ACLs have been read. Otherwise they could be those of a topic that was created in between.</summary>
    public static SourceTopics Read(MirrorTerms terms)
    {
        ILookup<bool, MirrorData> isPromoted =
            terms.Destination.Mirrors.Describe().Topics.Where(terms.IsOfSource).ToLookup(static note => note.IsStopped);
        Dictionary<string, Uuid> ids = terms.Source.Topics.List().ToDictionary(static topic => topic.Name, static topic => topic.Id);
        string[] copies = [.. isPromoted[false].Select(static note => note.Name)];
        string[] live =
        [
            .. from note in isPromoted[false]
               where ids.TryGetValue(note.Name, out Uuid id) && (note.SourceTopicId == id || note.SourceTopicId == Uuid.Zero)
               select note.Name,
        ];
        string[] hidden = terms.Source.Topics.FindUndeleted([.. copies.Except(ids.Keys)]);
        return new([.. isPromoted[true].Select(static note => note.Name)], live, hidden, copies);
    }
}
