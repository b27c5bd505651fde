// The stored form of an operation's journal.
#include "engine/operation_journal.hpp"

#include "recovery/stored_term.hpp"

namespace topology::mysql {
BOOST_DESCRIBE_STRUCT(StartThreads, (), (channel, threads))
BOOST_DESCRIBE_STRUCT(StopThreads, (), (channel, threads))
BOOST_DESCRIBE_STRUCT(ApplyUntil, (), (channel, coordinates))
// Without credentials.
BOOST_DESCRIBE_STRUCT(SourceChange, (), (channel, source, positioning, tls, threads, coordinates, options))
BOOST_DESCRIBE_STRUCT(ForgetSource, (), (channel))
BOOST_DESCRIBE_STRUCT(SetDelay, (), (channel, delay))
BOOST_DESCRIBE_STRUCT(SkipTransaction, (), (channel, stopped_at))
BOOST_DESCRIBE_STRUCT(SetWriteAccess, (), (access))
BOOST_DESCRIBE_STRUCT(SemiSyncSource, (), (enabled, wait_for_replica_count, timeout, wait_point))
BOOST_DESCRIBE_STRUCT(SemiSyncReplica, (), (enabled))
BOOST_DESCRIBE_STRUCT(EndSession, (), (id))
BOOST_DESCRIBE_STRUCT(KillQuery, (), (id))
BOOST_DESCRIBE_STRUCT(SetEvent, (), (event, enabled))
BOOST_DESCRIBE_STRUCT(SetEventScheduler, (), (enabled))
BOOST_DESCRIBE_STRUCT(PurgeLogs, (), (file))
BOOST_DESCRIBE_STRUCT(InjectEmpty, (), (transactions))
BOOST_DESCRIBE_STRUCT(ResetGtids, (), (executed, slave_position))
BOOST_DESCRIBE_STRUCT(WriteMarker, (), (name))
BOOST_DESCRIBE_STRUCT(CloneFrom, (), (donor))
BOOST_DESCRIBE_STRUCT(SetVariable, (), (name, value))
BOOST_DESCRIBE_STRUCT(InstallPlugin, (), (name, library))
BOOST_DESCRIBE_STRUCT(ProvideAccount, (), (user, host, privileges, is_logged))
BOOST_DESCRIBE_STRUCT(ReplayEvents, (), (commits))   // without the rows
BOOST_DESCRIBE_STRUCT(ChangeOutsideChannel, (), ())  // it is never pending
BOOST_DESCRIBE_STRUCT(EndLogReaders, (), (hosts))
BOOST_DESCRIBE_STRUCT(PersistFence, (), (enabled))
}  // namespace topology::mysql

namespace topology::operations {

BOOST_DESCRIBE_STRUCT(Request, (), (operation, instance, destination, value, channel, force, accept_data_loss, allow))
BOOST_DESCRIBE_STRUCT(JournaledServer, (), (key, identity, sessions, started, pending, expected))
BOOST_DESCRIBE_STRUCT(JournaledPeer, (), (key, was_read_only, seen_at))
BOOST_DESCRIBE_STRUCT(TakeoverPlan, (),
                      (candidate, channel, tls, by_gtid, siblings, final_transactions, final_position, start_position,
                       events, wait_count, moves_scheduler, starts_old_master, keeps_ring, is_open, logged_transactions,
                       restores_semi_sync))
BOOST_DESCRIBE_STRUCT(OperationJournal, (), (request, servers, takeover, peers, term, has_committed))

std::string encode(const OperationJournal& journal) {
  return stored::to_text(journal);
}

Result<OperationJournal> decode_journal(std::string_view text) {
  return stored::from_text<OperationJournal>(text);
}

}  // namespace topology::operations
