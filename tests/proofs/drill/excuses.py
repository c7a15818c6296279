"""Everything that the drill accepts of the product although it is not perfect, each with the limit in the manual that tells users so.

A new or wider excuse is a commit of its own, with Apache Kafka's result on the same history.
"""
# The mishaps forced the flaw: no broker could have done better.
TAKEN = "a mishap took every copy"
FORGOTTEN = "a mishap took the topic from every voter"
MARKER_TAKEN = "a mishap may have taken every copy of a transaction's marker"
LOG_START_TAKEN = "a mishap took every log start"
LEFT = "only a dead node has a copy"
UNSEEN = "a node died before the others could see that its copy is gone too"
MAY_HAVE_FETCHED = "the others cannot tell a dead node from a fenced one that has fetched the records"
# The cluster waited for a person, and the drill did what the log advised.
ACCEPTED_LOSS = "a person had to accept the loss of every voter's metadata log"
REBUILT_TIER = "a person had to rebuild the list of remote segments"
# These count only when Kafka has played the history too.
MISSED_TOMBSTONE = "a replica may have missed a tombstone, as on Kafka"
WAIT_SAVES_RECORDS = "Kafka goes on, but without records that our wait can bring back"

# The page below docs, and the words with which it states the limit.
LIMITS = {
    TAKEN: ("reference/durability.md", "batch that no replica has is lost"),
    FORGOTTEN: ("reference/durability.md", "Logs of topics that the older metadata lacks"),
    MARKER_TAKEN: ("reference/durability.md", "If no replica has the marker either"),
    LOG_START_TAKEN: ("reference/durability.md", "records that `DeleteRecords` has deleted may be served again"),
    LEFT: ("reference/durability.md", "only when every replica that may have more is up"),
    UNSEEN: ("reference/durability.md", "What a broker reported before it went down does not count"),
    MAY_HAVE_FETCHED: ("reference/durability.md", "fenced before those records arrived, because a fenced broker can still fetch"),
    ACCEPTED_LOSS: ("reference/durability.md", "Only you can give up records that may still exist somewhere"),
    REBUILT_TIER: ("reference/durability.md", "remote records are unreadable until you rebuild it"),
    MISSED_TOMBSTONE: ("reference/durability.md", "It may serve deleted keys"),
    WAIT_SAVES_RECORDS: ("reference/durability.md", "only when every replica that may have more is up"),
}
