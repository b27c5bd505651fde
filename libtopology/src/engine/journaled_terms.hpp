// The write term of a call that has no Supervisor.
#pragma once

#include <span>

#include "engine/write_terms.hpp"

namespace topology::operations {

// Keeps the term of one cluster in the journal of its operation, which must outlive it. It knows nothing from before
// the call: no probe, no old master and no declaration.
class JournaledTerms final : public WriteTerms {
 public:
  explicit JournaledTerms(Operation& operation) : operation_(operation) {}

  [[nodiscard]] std::optional<recovery::WriteTerm> find(const InstanceKey& /*member*/) const override {
    return operation_.journaled_term;
  }
  [[nodiscard]] Done change(InstanceKey member, recovery::TermEvent event) override;
  void begin_interruption(const ReplicaProcess& /*replica*/) override {}  // the journal has the undo
  void end_interruption(const InstanceKey& /*replica*/) override {}
  [[nodiscard]] bool is_interrupted(const InstanceKey& /*replica*/) const override { return false; }
  [[nodiscard]] std::vector<InstanceKey> possible_semi_sync_replicas(const InstanceKey& /*server*/) const override {
    return {};
  }
  [[nodiscard]] bool is_old_master(const InstanceKey& /*server*/) const override { return false; }
  [[nodiscard]] bool is_guarded(const InstanceKey& /*server*/) const override { return false; }
  [[nodiscard]] bool may_enlist(const InstanceKey& /*replica*/) const override { return false; }
  [[nodiscard]] std::optional<recovery::DataDoubt> data_doubt(const InstanceKey& /*server*/) const override {
    return std::nullopt;
  }
  [[nodiscard]] Done add_doubt(InstanceKey /*server*/, recovery::DataDoubt /*doubt*/) override {
    co_return Result<void>();
  }
  [[nodiscard]] std::optional<recovery::UnflushedProcess> unflushed_process(
      const InstanceKey& /*server*/) const override {
    return std::nullopt;
  }
  [[nodiscard]] std::optional<recovery::DataMark> data_mark(const InstanceKey& /*server*/) const override {
    return std::nullopt;
  }
  [[nodiscard]] std::shared_ptr<const Instance> last_probe(const InstanceKey& /*server*/) const override {
    return nullptr;
  }
  [[nodiscard]] std::optional<OutsideSource> outside_source(const InstanceKey& /*member*/) const override {
    return std::nullopt;
  }
  [[nodiscard]] bool keeps_declarations() const override { return false; }
  [[nodiscard]] Done declare(InstanceKey master, std::optional<OutsideSource> source) override;

 private:
  Operation& operation_;
  bool is_stored_ = true;
};

// The entry that stores a term in the journal of a recovery.
[[nodiscard]] recovery::JournalEntry term_entry(const recovery::WriteTerm& term);
// The last term among the entries, or else `initial`.
[[nodiscard]] recovery::WriteTerm read_term(std::span<const recovery::JournalEntry> journal,
                                            recovery::WriteTerm initial);

}  // namespace topology::operations
