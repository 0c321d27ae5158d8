# The Sidekiq job and its producers. A job writes its number to a file.
require "sidekiq"

MAX_PENDING_JOBS = 20

sentinels = ENV.fetch("SENTINEL_PORTS", "").split.map { |port| { host: "127.0.0.1", port: port.to_i } }
Sidekiq.redis = { url: "redis://mymaster/0", sentinels: sentinels } unless sentinels.empty?

def append(variable, number)
  File.write(ENV.fetch(variable), "#{number}\n", mode: "a")
end

class Record
  include Sidekiq::Worker

  def perform(number)
    append("DONE", number)
  end
end

# Sends jobs as fast as they run, or with a pause, until the input is closed. An error ends the program.
def produce(done, pause_seconds)
  number = done_count = 0
  loop do
    done_count += done.read.count("\n")
    is_ahead = number - done_count >= MAX_PENDING_JOBS
    break if IO.select([$stdin], nil, nil, is_ahead ? 0.005 : pause_seconds)
    next if is_ahead

    Record.perform_async(number += 1)
    append("SENT", number)
  end
end

File.open(ENV.fetch("DONE"), "a+") { |done| produce(done, ARGV[1].to_f) } if ARGV[0] == "producer"
$stdin.each_line { |line| Record.perform_async(line.to_i) } if ARGV == ["lines"]
