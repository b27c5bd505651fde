// An OperationStore in memory, which the file store fills from its file.
#pragma once

#include "topology/supervisor/store.hpp"

namespace topology::supervisor {

class MemoryStore : public OperationStore, private StoreView {
 public:
  boost::asio::awaitable<Result<std::vector<Answer>>> apply(std::vector<Command> commands) override;
  boost::asio::awaitable<Result<void>> read(std::function<void(StoreView&)> reader) override;
  [[nodiscard]] AnnotationsPtr annotations() const override { return annotations_; }

 protected:
  // Called before the commands take effect.
  [[nodiscard]] virtual Result<void> persist(const std::vector<Command>& /*commands*/) { return {}; }
  std::vector<Answer> perform(const std::vector<Command>& commands);

 private:
  Result<std::vector<Recovery>> recoveries(const RecoveryQuery& query) override;
  Result<std::vector<RecoveryStep>> steps(const std::string& recovery_uid) override;
  Result<bool> recoveries_disabled() override { return is_disabled_; }
  Result<std::map<std::string, std::string>> journals() override { return journals_; }
  Result<std::map<std::string, std::string>> cluster_records() override { return cluster_records_; }

  Answer perform(const BeginDowntime& command);
  Answer perform(const EndDowntime& command);
  Answer perform(const SwitchRecoveries& command);
  Answer perform(const RegisterDetection& command);
  Answer perform(const ClaimRecovery& command);
  Answer perform(const UpdateRecovery& command);
  Answer perform(const RecordRecoveryStep& command);
  Answer perform(const AcknowledgeRecoveries& command);
  Answer perform(const SaveJournal& command);
  Answer perform(const SaveClusterRecord& command);
  static Answer perform(const SaveOutcome&) { return {}; }
  [[nodiscard]] Recovery* find(const std::string& uid);

  std::uint64_t index_ = 0;
  AnnotationsPtr annotations_ = std::make_shared<const Annotations>();
  std::vector<Detection> detections_;  // the active ones
  std::vector<Recovery> recoveries_;
  std::map<std::string, std::vector<RecoveryStep>> steps_;
  std::map<std::string, std::string> journals_;
  std::map<std::string, std::string> cluster_records_;
  bool is_disabled_ = false;
};

}  // namespace topology::supervisor
