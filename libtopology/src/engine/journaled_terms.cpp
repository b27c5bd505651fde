// Stores a write term in a caller's journal, and reads it back.
#include "engine/journaled_terms.hpp"

#include "net/try.hpp"
#include "recovery/stored_term.hpp"

namespace topology::operations {
namespace {

constexpr std::string_view term_fact = "write_term";
// Release 0.7 wrote this fact instead of a term, at the beginning of a promotion.
constexpr std::string_view logged_fact = "logged";

}  // namespace

Done JournaledTerms::change(InstanceKey member, recovery::TermEvent event) {
  auto& term = operation_.journaled_term;
  const auto* const open = std::get_if<recovery::term::Open>(&event);
  if (!term && open == nullptr) {
    co_return Result<void>();
  }
  CO_TRY_ASSIGN(const auto changed,
                recovery::next(term.value_or(recovery::WriteTerm{.writer = member, .needs_proof = false}), event));
  if (std::exchange(term, changed) == changed && is_stored_) {
    co_return Result<void>();
  }
  const auto stored = co_await operation_.save_term();
  is_stored_ = stored.has_value();
  co_return stored ? stored : make_error(Errc::busy, "the write term cannot be stored: " + stored.error().message());
}

Done JournaledTerms::declare(InstanceKey /*master*/, std::optional<OutsideSource> /*source*/) {
  co_return refusal("only a supervisor stores a declaration");
}

recovery::JournalEntry term_entry(const recovery::WriteTerm& term) {
  return {.step = recovery::Step::promote,
          .instance = term.writer,
          .message = "is the writer",
          .facts = {{std::string(term_fact), stored::to_text(term)}}};
}

// A server may have taken writes even if its term cannot be read.
recovery::WriteTerm read_term(std::span<const recovery::JournalEntry> journal, recovery::WriteTerm initial) {
  for (const auto& entry : journal) {
    for (const auto& [name, value] : entry.facts) {
      if (name == term_fact || name == logged_fact) {
        const auto term = stored::from_text<recovery::WriteTerm>(value);
        initial = term ? *term : recovery::WriteTerm{.writer = entry.instance, .needs_proof = initial.needs_proof};
      }
    }
  }
  return initial;
}

}  // namespace topology::operations
