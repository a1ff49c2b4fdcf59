# The everyday actions of Redmine, in an order in which each finds what it needs.
class Actions
  WRITES = %i[
    create_project create_user join_group add_custom_field create_issue
    comment log_time edit_wiki leave_group delete_issue
  ].freeze
  ALL = (WRITES + %i[log_in search list_issues]).freeze
  PASSWORD = "long enough"

  def initialize
    @name = "n#{SecureRandom.hex(5)}"
    @admin = User.current = User.find_by!(login: "admin")
  end

  def write
    WRITES.each { |name| public_send(name) }
  end

  def create_project
    @project = Project.create!(name: "Größe #{@name}", identifier: @name)
  end

  def create_user
    @user = User.create!(
      login: @name, firstname: "Test", lastname: @name, mail: "#{@name}@example.com", password: PASSWORD
    )
  end

  def join_group
    @group = Group.create!(lastname: @name, users: [@user, @admin])
    Member.create!(project: @project, principal: @group, roles: [Role.givable.first])
    expect @user.reload.member_of?(@project)
  end

  def add_custom_field
    @field = IssueCustomField.create!(
      name: @name, field_format: "string", trackers: Tracker.all.to_a, projects: [@project]
    )
  end

  def create_issue
    @issue = new_issue(estimated_hours: 1.5, custom_field_values: { @field.id => "value" })
  end

  def comment
    @issue.reload.init_journal(@user, "It's done 😀")
    @issue.update!(done_ratio: 50)
  end

  def log_time
    TimeEntry.create!(
      issue: @issue, user: @admin, author: @admin, hours: 0.25, spent_on: Date.today,
      activity: TimeEntryActivity.first
    )
    expect @issue.reload.spent_hours == 0.25
  end

  def edit_wiki
    page = WikiPage.new(wiki: @project.reload.wiki, title: "Start")
    expect page.save_with_content(WikiContent.new(text: "Größe", author: @admin))
    page.content.update!(text: "second")
    expect page.content.versions.reload.map(&:text).sort == %w[Größe second]
  end

  def leave_group
    @group.users.delete(@user)
    expect !@user.reload.member_of?(@project)
  end

  def delete_issue
    new_issue(parent_issue_id: @issue.id).reload.destroy!
  end

  def log_in
    User.where(firstname: "Test").each { |user| expect User.try_to_login(user.login, PASSWORD) }
  end

  def search
    expect Redmine::Search::Fetcher.new("PRINTER", @admin, ["issues"], nil).result_count == Issue.count
  end

  def list_issues
    expect IssueQuery.new(name: "_").issues.size == Issue.count
  end

  private

  def new_issue(attributes)
    Issue.create!(
      project: Project.find(@project.id), tracker: Tracker.first, author: @admin, subject: "The printer", **attributes
    )
  end

  def expect(result)
    raise "unexpected result" unless result
  end
end
